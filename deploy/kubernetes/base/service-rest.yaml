# The REST API, served by any ready node.
apiVersion: v1
kind: Service
metadata:
  name: minichain
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: rest
spec:
  # Each client stays with one node, so that it can immediately read its own writes.
  sessionAffinity: ClientIP
  selector:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: node
  ports:
    - name: http
      port: 8091
      targetPort: http
