apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: sandrift
resources:
  - namespace.yaml
  - priority.yaml
  - zookeeper.yaml
  - sandrift.yaml
configMapGenerator:
  - name: zookeeper
    files:
      - zoo.cfg
