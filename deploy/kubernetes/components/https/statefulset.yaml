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
            - name: MINICHAIN_HTTP_TLS_CERT
              value: /https/tls.crt
            - name: MINICHAIN_HTTP_TLS_KEY
              value: /https/tls.key
          # The kubelet does not verify certificates, so the probes need no authority.
          startupProbe:
            httpGet:
              scheme: HTTPS
          livenessProbe:
            httpGet:
              scheme: HTTPS
          readinessProbe:
            httpGet:
              scheme: HTTPS
          # Without subPath, an update of the secret reaches the running node.
          volumeMounts:
            - name: https
              mountPath: /https
              readOnly: true
      volumes:
        - name: https
          secret:
            secretName: minichain-https
            # 288 is octal 0440. The files belong to the group set by fsGroup.
            defaultMode: 288
