{{- $sidecars := dict "provisioner" (list "--extra-create-metadata") "attacher" (list) "resizer" (list "--handle-volume-inuse-error=false") }}
{{- if .Values.snapshots }}
{{- $_ := set $sidecars "snapshotter" (list "--extra-create-metadata" (printf "--feature-gates=CSIVolumeGroupSnapshot=%t" .Values.groupSnapshots)) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sandrift-csi-controller
  namespace: {{ .Release.Namespace }}
spec:
  replicas: 2
  strategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  selector:
    matchLabels: {app.kubernetes.io/name: sandrift-csi-controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: sandrift-csi-controller}
    spec:
      serviceAccountName: sandrift-csi-controller
      priorityClassName: system-cluster-critical
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.controllerSecurityContext }}
      securityContext: {{ toJson . }}
      {{- end }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: sandrift-csi-controller}
      containers:
        - name: driver
          image: {{ .Values.image }}
          args:
            - csi
            - controller
            - --admin={{ join "," .Values.addresses | required "set addresses to the admin APIs of your Sandrift servers" }}
            - --admin-ca=/secret/authority.pem
            - --token-file=/secret/token
            - --chap-key-file=/secret/chap-key
            - --prefix={{ .Values.prefix }}
            {{- with .Values.clusterId }}
            - --cluster-id={{ . }}
            {{- end }}
            {{- if .Values.failover }}
            - --failover
            {{- end }}
          resources:
            requests: {cpu: 50m, memory: 192Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: secret, mountPath: /secret, readOnly: true}
        {{- range $name, $args := $sidecars }}
        - name: {{ $name }}
          image: {{ required "set sidecars.registry to the path sig-storage in the Kubernetes project's registry, or to your mirror of it" $.Values.sidecars.registry }}/{{ get $.Values.sidecars $name }}
          args:
            - --csi-address=/csi/csi.sock
            - --leader-election
            - --timeout=60s
            {{- range $args }}
            - {{ . }}
            {{- end }}
          {{- if and $.Values.capacity (eq $name "provisioner") }}
            - --enable-capacity
            - --capacity-for-immediate-binding
            # The Deployment owns the published objects.
            - --capacity-ownerref-level=2
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          {{- end }}
          volumeMounts:
            - {name: socket, mountPath: /csi}
        {{- end }}
        {{- if .Values.changedBlocks }}
        - name: snapshot-metadata
          image: {{ .Values.sidecars.registry }}/{{ .Values.sidecars.snapshotMetadata }}
          args:
            - --csi-address=/csi/csi.sock
            - --port=50051
            - --tls-cert=/tls/tls.crt
            - --tls-key=/tls/tls.key
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: tls, mountPath: /tls, readOnly: true}
        {{- end }}
      volumes:
        {{- if .Values.changedBlocks }}
        - name: tls
          secret: {secretName: sandrift-csi-changed-blocks}
        {{- end }}
        - name: socket
          emptyDir: {}
        - name: secret
          secret: {secretName: {{ .Values.secret }}, defaultMode: 256}
