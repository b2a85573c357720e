# The admin APIs of several servers, such as https://192.0.2.11:8480.
addresses: []
# The Secret with the keys token, authority.pem and chap-key.
secret: sandrift-csi
# Begins the names of new volumes. It must be the prefix of the token's user.
prefix: k8s-
# If set, servers of any other cluster are refused. 'sandrift csi check' shows it.
clusterId: ""
# Takes pods with the label csi.sandrift.io/failover=true off lost nodes.
failover: true

image: sandrift-csi:0.2.0
kubeletDirectory: /var/lib/kubelet

# The storage class that is made. Parameters are volume properties; see docs/kubernetes-csi.md.
storageClass:
  name: sandrift
  default: false
  parameters: {}

# Need the custom resources and the controller of Kubernetes' external-snapshotter.
snapshots: false
groupSnapshots: false
# Tells backup programs which blocks of a snapshot have changed. Needs the custom resource of external-snapshot-metadata.
changedBlocks: false

# The sidecars, from the registry that Kubernetes publishes them in, or from your mirror.
sidecars:
  registry: ""
  provisioner: csi-provisioner:v6.3.0
  attacher: csi-attacher:v4.12.0
  resizer: csi-resizer:v2.2.1
  snapshotter: csi-snapshotter:v8.6.0
  snapshotMetadata: csi-snapshot-metadata:v1.1.0
