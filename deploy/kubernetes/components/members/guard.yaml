# A disruption budget counts only readiness, and a member that cannot vote stays ready so that it serves reads. This pod
# shares the nodes' budget and is ready only while all members vote. Otherwise it uses up the budget.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: minichain-guard
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: guard
spec:
  replicas: 1
  # A surplus ready pod would allow a second eviction.
  strategy:
    rollingUpdate:
      maxSurge: 0
      maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: guard
  template:
    metadata:
      labels:
        app.kubernetes.io/name: minichain
        app.kubernetes.io/component: guard
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: guard
          image: minichain
          command: [tini, --, node, /guard/guard.mjs, 'minichain:8091', '8080']
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          readinessProbe:
            httpGet:
              port: 8080
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1
            successThreshold: 3
          resources:
            requests:
              cpu: 10m
              memory: 32Mi
            limits:
              cpu: 500m
              memory: 128Mi
          volumeMounts:
            - name: guard
              mountPath: /guard
              readOnly: true
      volumes:
        - name: guard
          configMap:
            name: minichain-guard
---
# Allows only REST requests to the nodes, and DNS. Policies do not apply to the kubelet's probes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: minichain-guard
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: guard
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: guard
  policyTypes:
    - Ingress
    - Egress
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: minichain
              app.kubernetes.io/component: node
      ports:
        - port: 8091
          protocol: TCP
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
