apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minichain
spec:
  # Running pods stay as they are. Only a pod that is deleted returns with this template.
  updateStrategy:
    type: OnDelete
  template:
    spec:
      # As the first process `sleep` ignores SIGTERM.
      terminationGracePeriodSeconds: 1
      containers:
        - name: node
          command:
            - sleep
            - infinity
          lifecycle: null
          # The readiness probe stays and fails, which keeps the pod out of the REST service.
          startupProbe: null
          livenessProbe: null
