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
            - name: MINICHAIN_HTTP_REQUIRE_READ_TOKEN
              value: 'true'
            - name: MINICHAIN_HTTP_WRITE_TOKENS_FILE
              value: /tokens/tokens.txt
          # Without subPath, an update of the secret reaches the running node.
          volumeMounts:
            - name: tokens
              mountPath: /tokens
              readOnly: true
      volumes:
        - name: tokens
          secret:
            secretName: minichain-tokens
            # 288 is octal 0440. The files belong to the group set by fsGroup.
            defaultMode: 288
