{{- /* CronJob names are limited to 52 characters, and Service names are DNS labels. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,37}$" .Release.Name) }}
{{- fail "the release name must start with a letter, and have at most 38 letters, digits and hyphens" }}
{{- end }}
{{- $component := list . "node" }}
{{- $recordings := .Values.node.recordings | default dict }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}-node
  labels:
    {{- include "quorumcall.labels" $component | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-node
  replicas: {{ if .Values.restore.url }}0{{ else }}{{ .Values.node.replicas }}{{ end }}
  # Readiness needs a quorum, which may need the later pods.
  podManagementPolicy: Parallel
  # A rolling update replaces one pod at a time, but may not wait for an unready pod with a lower number.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: {{ .Values.node.updatePartition | default 0 }}
  minReadySeconds: {{ .Values.node.minReadySeconds }}
  selector:
    matchLabels:
      {{- include "quorumcall.labels" $component | nindent 6 }}
  template:
    metadata:
      {{- include "quorumcall.podMetadata" $component | nindent 6 }}
    spec:
      {{- include "quorumcall.podSpec" $component | nindent 6 }}
      containers:
        - name: node
          {{- include "quorumcall.container" $component | nindent 10 }}
          args: [node, start]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: QUORUMCALL_NODE_ADDRESS
              value: $(POD_NAME).{{ include "quorumcall.domain" . }}:7400
            {{- if .Values.ipv6 }}
            - name: QUORUMCALL_NODE_LISTEN
              value: "[::]:7400"
            {{- end }}
            - name: QUORUMCALL_NODE_SITE
              value: {{ include "quorumcall.site" . | quote }}
            # The node can make a subdirectory private, whereas some provisioners leave the volume world-writable.
            - name: QUORUMCALL_NODE_DATA
              value: /var/lib/quorumcall/node
            - name: QUORUMCALL_NODE_PEERS
              value: {{ join "," .Values.peers | quote }}
            - name: QUORUMCALL_NODE_TOKEN_FILE
              value: /etc/quorumcall/join/token
            - name: QUORUMCALL_NODE__METRICS__LISTEN
              value: '{{ include "quorumcall.wildcard" . }}:9464'
            {{- if $recordings.size }}
            - name: QUORUMCALL_NODE__RECORDINGS_DIR
              value: /var/lib/quorumcall-recordings
            {{- end }}
            {{- if .Values.bootstrap.until }}
            - name: QUORUMCALL_NODE_BOOTSTRAP_NODE
              value: {{ include "quorumcall.firstAddress" . }}
            - name: QUORUMCALL_NODE_BOOTSTRAP_UNTIL
              value: {{ quote .Values.bootstrap.until }}
            - name: QUORUMCALL_NODE_CLUSTER
              value: {{ include "quorumcall.literal" .Values.bootstrap.clusterName }}
            - name: QUORUMCALL_NODE_PROFILE
              value: {{ .Values.profile }}
            {{- end }}
            {{- include "quorumcall.logEnv" . | nindent 12 }}
            {{- with .Values.node.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: tls, containerPort: 7400}
            - {name: metrics, containerPort: 9464}
          {{- include "quorumcall.probes" . | nindent 10 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorumcall}
            {{- if $recordings.size }}
            - {name: recordings, mountPath: /var/lib/quorumcall-recordings}
            {{- end }}
            - {name: token, mountPath: /etc/quorumcall/join, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- with .Values.node.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: token
          secret:
            secretName: {{ .Values.node.tokenSecret | default (printf "%s-join-token" .Release.Name) | quote }}
            defaultMode: 0440
            optional: true
        - name: tmp
          emptyDir: {}
        {{- with .Values.node.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.node.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.node.storage.size }}
    {{- if $recordings.size }}
    - metadata:
        name: recordings
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $recordings.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote $recordings.size }}
    {{- end }}
