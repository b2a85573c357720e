{{- if .Values.changedBlocks }}
{{- if not .Values.snapshots }}
{{- fail "changedBlocks needs snapshots=true" }}
{{- end }}
{{- $name := "sandrift-csi-changed-blocks" }}
{{- $host := printf "%s.%s.svc" $name .Release.Namespace }}
{{- /* An upgrade keeps the certificate. Backup programs trust the one in the SnapshotMetadataService. */}}
{{- $tls := (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- if not $tls }}
{{- $made := genSelfSignedCert $host nil (list $host) 3650 }}
{{- $tls = dict "tls.crt" (b64enc $made.Cert) "tls.key" (b64enc $made.Key) }}
{{- end }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
type: kubernetes.io/tls
data:
  {{- toYaml $tls | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  selector: {app.kubernetes.io/name: sandrift-csi-controller}
  ports:
    - {name: grpc, port: 50051}
---
apiVersion: cbt.storage.k8s.io/v1beta1
kind: SnapshotMetadataService
metadata:
  name: csi.sandrift.io
spec:
  address: {{ $host }}:50051
  audience: {{ $host }}
  caCert: {{ get $tls "tls.crt" }}
{{- end }}
