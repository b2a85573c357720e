# A claim, and a pod that uses it and leaves a lost node quickly.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: first
spec:
  storageClassName: sandrift
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: first
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: first}
  template:
    metadata:
      labels: {app: first, csi.sandrift.io/failover: "true"}
    spec:
      containers:
        - name: writer
          image: busybox
          command: [sh, -c, "while date >> /data/log && sync; do sleep 1; done"]
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: first}
