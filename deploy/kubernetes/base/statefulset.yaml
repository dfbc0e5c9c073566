apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minichain
  labels:
    app.kubernetes.io/name: minichain
    app.kubernetes.io/component: node
spec:
  replicas: 3
  serviceName: minichain-peers
  # Pods start in parallel. Updates still replace them one by one.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Gives an updated node time to relay its blocks before the next node stops.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: minichain
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: minichain
        app.kubernetes.io/component: node
    spec:
      automountServiceAccountToken: false
      # Service links would add variables such as MINICHAIN_PEERS_PORT, which nothing reads.
      enableServiceLinks: false
      # Covers the preStop delay, plus the 8 seconds that a node may take to exit after SIGTERM.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # Spread the pods, because nodes on the same machine fail together. This is only a preference, so that a small
      # cluster can still run three nodes.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: minichain
              app.kubernetes.io/component: node
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: minichain
              app.kubernetes.io/component: node
      containers:
        - name: node
          image: minichain
          env:
            - name: MINICHAIN_NODE_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          envFrom:
            - configMapRef:
                name: minichain-settings
          ports:
            - name: http
              containerPort: 8091
            - name: p2p
              containerPort: 9091
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          # The service keeps sending new connections to a terminating pod until every machine has updated its rules.
          lifecycle:
            preStop:
              exec:
                command:
                  - sleep
                  - '5'
          # The server listens only after the chain is loaded. Allow five minutes for a long chain on a slow disk.
          startupProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          # Checks only that the node responds, because a restart does not help a node that is behind or whose disk is
          # full.
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A node is not ready while it catches up or cannot write, and a rolling update waits for it. The standard
          # gRPC health service on the p2p port reports the same state, but with TLS it requires a certificate that the
          # kubelet does not have.
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
            limits:
              cpu: '2'
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
  # Deleting a pod or the StatefulSet never deletes a chain.
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        # Use a disk, not a network file system: SQLite's write-ahead log needs shared memory and working locks.
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
