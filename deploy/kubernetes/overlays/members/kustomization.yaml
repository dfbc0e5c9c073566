# A new network whose pods are members: their votes make blocks final. See "Members" in docs/log/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
components:
  - ../../components/members
# These settings determine the genesis, so they cannot change after the first start. Choose your own network name.
configMapGenerator:
  - name: minichain-settings
    behavior: merge
    literals:
      - MINICHAIN_NETWORK_NAME=our-log
      - MINICHAIN_BLOCKCHAIN_DIFFICULTY=1
      - MINICHAIN_BLOCKCHAIN_FAST_BLOCKS=true
