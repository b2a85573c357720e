# The servers and ZooKeeper are scheduled before the pods that use their volumes, and evicted after them.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: sandrift
  labels:
    app.kubernetes.io/part-of: sandrift
value: 1000000000
description: Sandrift's storage servers and their ZooKeeper.
