apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minichain
spec:
  template:
    spec:
      containers:
        - name: node
          env:
            - name: MINICHAIN_NETWORK_TLS_CA
              value: /tls/ca.crt
            - name: MINICHAIN_NETWORK_TLS_CERT
              value: /tls/node.crt
            - name: MINICHAIN_NETWORK_TLS_KEY
              value: /tls/node.key
          # Each pod mounts only its own key. subPath mounts do not receive updates of the secret, so a renewed
          # certificate needs a restart of the pod.
          volumeMounts:
            - name: tls
              mountPath: /tls/ca.crt
              subPath: ca.crt
              readOnly: true
            - name: tls
              mountPath: /tls/node.crt
              subPathExpr: $(MINICHAIN_NODE_NODE_ID).crt
              readOnly: true
            - name: tls
              mountPath: /tls/node.key
              subPathExpr: $(MINICHAIN_NODE_NODE_ID).key
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: minichain-tls
            # 288 is octal 0440. The files belong to the group set by fsGroup.
            defaultMode: 288
