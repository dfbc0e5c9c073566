# A headless service whose name resolves to the addresses of all pods. The nodes and Prometheus use it for discovery. It
# includes pods that are not ready, because a node that is catching up needs peers.
apiVersion: v1
kind: Service
metadata:
  name: minichain-peers
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: node
  ports:
    - name: p2p
      port: 9091
      targetPort: p2p
    - name: http
      port: 8091
      targetPort: http
