apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: sandrift-csi-node
  namespace: {{ .Release.Namespace }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: sandrift-csi-node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: sandrift-csi-node}
    spec:
      # The driver runs the node's own iscsiadm, and asks targets from the node's address.
      hostPID: true
      hostNetwork: true
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{ toJson . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      tolerations:
        - operator: Exists
      containers:
        - name: driver
          image: {{ .Values.image }}
          args:
            - csi
            - node
            - --node=$(NODE)
            - --socket={{ .Values.kubeletDirectory }}/plugins/csi.sandrift.io/csi.sock
            - --register={{ .Values.kubeletDirectory }}/plugins_registry
            - --chap-key-file=/secret/chap-key
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          resources:
            requests: {cpu: 20m, memory: 128Mi}
          securityContext:
            privileged: true
            runAsUser: 0
          volumeMounts:
            - {name: kubelet, mountPath: {{ .Values.kubeletDirectory }}, mountPropagation: Bidirectional}
            - {name: devices, mountPath: /dev}
            - {name: secret, mountPath: /secret, readOnly: true}
      volumes:
        - name: kubelet
          hostPath: {path: {{ .Values.kubeletDirectory }}, type: Directory}
        - name: devices
          hostPath: {path: /dev, type: Directory}
        # Nodes don't get the token.
        - name: secret
          secret:
            secretName: {{ .Values.secret }}
            defaultMode: 256
            items: [{key: chap-key, path: chap-key}]
