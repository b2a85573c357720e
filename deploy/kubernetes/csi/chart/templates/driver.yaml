apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: csi.sandrift.io
spec:
  attachRequired: true
  fsGroupPolicy: File
  volumeLifecycleModes: [Persistent]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ .Values.storageClass.name }}
  annotations:
    storageclass.kubernetes.io/is-default-class: {{ .Values.storageClass.default | quote }}
provisioner: csi.sandrift.io
allowVolumeExpansion: true
parameters:
  {{- range $name, $value := merge (deepCopy .Values.storageClass.parameters) (dict "csi.storage.k8s.io/fstype" "ext4") }}
  {{ $name }}: {{ kindIs "float64" $value | ternary (int64 $value) $value | quote }}
  {{- end }}
{{- if .Values.snapshots }}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: {{ .Values.storageClass.name }}
driver: csi.sandrift.io
deletionPolicy: Delete
{{- if .Values.groupSnapshots }}
---
apiVersion: groupsnapshot.storage.k8s.io/v1
kind: VolumeGroupSnapshotClass
metadata:
  name: {{ .Values.storageClass.name }}
driver: csi.sandrift.io
deletionPolicy: Delete
{{- end }}
{{- end }}
