apiVersion: v2
name: sandrift-csi
description: The CSI driver by which Kubernetes uses Sandrift's volumes
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.31.0-0"
