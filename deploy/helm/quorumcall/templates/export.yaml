{{- $export := .Values.export }}
{{- if $export.enabled }}
{{- $component := list . "export" }}
{{- $secret := $export.secret | default (printf "%s-export" .Release.Name) | quote }}
{{- $args := list "report" "export" (required "set export.url to s3://BUCKET/PREFIX" $export.url) "--timeout=1m" }}
{{- range .Values.peers }}
{{- $args = append $args (printf "--endpoint=%s" .) }}
{{- end }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-export
  labels:
    {{- include "quorumcall.labels" $component | nindent 4 }}
spec:
  schedule: {{ quote $export.schedule }}
  timeZone: {{ quote $export.timeZone }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A stuck job would block all later ones. The next job continues with the remaining days.
      activeDeadlineSeconds: 14400
      template:
        metadata:
          {{- include "quorumcall.podMetadata" $component | nindent 10 }}
        spec:
          {{- include "quorumcall.podSpec" $component | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: export
              {{- include "quorumcall.container" $component | nindent 14 }}
              args:
                {{- range concat $args (default (list) $export.args) }}
                - {{ include "quorumcall.literal" . }}
                {{- end }}
              env:
                - name: QUORUMCALL_IDENTITY
                  value: /etc/quorumcall/export/identity
                {{- include "quorumcall.s3Env" (list $export $secret) | nindent 16 }}
              volumeMounts:
                - {name: secret, mountPath: /etc/quorumcall/export, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: secret
              secret: {secretName: {{ $secret }}, defaultMode: 0440}
            - name: tmp
              emptyDir: {}
{{- end }}
