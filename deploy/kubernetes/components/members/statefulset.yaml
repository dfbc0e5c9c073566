apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minichain
spec:
  # A rolling update ignores the disruption budget, and stops the last pod even if the first is down. `members.sh rollout`
  # evicts the pods instead.
  updateStrategy:
    type: OnDelete
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      initContainers:
        # Creates a key if the volume has none, and prints the key's line for the member list. The node is a follower
        # until the list contains that line.
        - name: member
          image: minichain
          command:
            - tini
            - --
            - sh
            - -ec
            - |
              minichain member key "$HOSTNAME" --folder /data/member
              [ -e /members/members.txt ] || echo 'Waiting for the ConfigMap minichain-members: `members.sh found` creates it'
              until [ -e /members/members.txt ]; do sleep 1; done
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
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
            - name: members
              mountPath: /members
              readOnly: true
      containers:
        - name: node
          env:
            - name: MINICHAIN_MEMBERS_LIST
              value: /members/members.txt
            - name: MINICHAIN_MEMBERS_FOLDER
              value: /data/member
          # If a restarted member does not vote, the guard must notice that before the pod counts as ready.
          readinessProbe:
            initialDelaySeconds: 10
          volumeMounts:
            # Mount the whole directory, because a subPath mount does not receive updates of the ConfigMap.
            - name: members
              mountPath: /members
              readOnly: true
      volumes:
        - name: members
          configMap:
            name: minichain-members
            # The pods must create their keys before the list can exist.
            optional: true
