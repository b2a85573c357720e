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
# Publishes each class's free space as a CSIStorageCapacity.
capacity: true

# The release's image, in a registry that the nodes can pull from.
image: sandrift:0.8.0
# For a registry that needs a login, such as [{name: my-registry}].
imagePullSecrets: []
nodeSelector: {kubernetes.io/os: linux}
# The controller's pod must read its Secret. Set this to null where the platform assigns a user and an fsGroup.
controllerSecurityContext: {runAsUser: 0}
kubeletDirectory: /var/lib/kubelet

# The storage class that is made. Parameters are volume properties; see docs/tutorials/kubernetes-csi.md.
storageClass:
  name: sandrift
  default: false
  parameters: {}

# Need the custom resources and the controller of Kubernetes' external-snapshotter.
snapshots: false
groupSnapshots: false
# Tells backup programs which blocks of a snapshot have changed. Needs the custom resource of external-snapshot-metadata.
changedBlocks: false

# Required: where the sidecars' images are. That is the path sig-storage in the Kubernetes project's registry, or your mirror of it.
sidecars:
  registry: ""
  provisioner: csi-provisioner:v6.3.0
  attacher: csi-attacher:v4.12.0
  resizer: csi-resizer:v2.2.1
  snapshotter: csi-snapshotter:v8.6.0
  snapshotMetadata: csi-snapshot-metadata:v1.1.0
