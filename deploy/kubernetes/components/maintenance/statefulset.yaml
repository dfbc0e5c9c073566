apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: minichain
spec:
  # Running pods are not changed. Only a pod that is deleted is recreated from this template.
  updateStrategy:
    type: OnDelete
  template:
    spec:
      # As PID 1, `sleep` ignores SIGTERM.
      terminationGracePeriodSeconds: 1
      containers:
        - name: node
          command:
            - sleep
            - infinity
          lifecycle: null
          # The readiness probe is kept. It fails, which keeps the pod out of the REST service.
          startupProbe: null
          livenessProbe: null
