{{- $backup := .Values.backup }}
{{- if $backup.enabled }}
{{- $args := list (required "set backup.url to s3://BUCKET/PREFIX" $backup.url) }}
{{- range .Values.peers }}
{{- $args = append $args (printf "--endpoint=%s" .) }}
{{- end }}
{{- $save := dict "schedule" $backup.schedule "args" (concat (list "save" (printf "--keep=%d" (int $backup.keep))) (default (list) $backup.args)) }}
{{- if $backup.incremental }}
{{- $_ := set $save "args" (append $save.args "--incremental") }}
{{- end }}
{{- $check := dict "schedule" $backup.checkSchedule "args" (list "check") }}
{{- range $name, $job := dict "backup" $save "restore-check" $check }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $.Release.Name }}-{{ $name }}
  labels:
    {{- include "quorumcall.labels" (list $ "backup") | nindent 4 }}
spec:
  schedule: {{ quote $job.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      # A stuck job would block all later ones, but a large first backup can take most of a day.
      activeDeadlineSeconds: 82800
      template:
        {{- include "quorumcall.snapshotPod" (dict "root" $ "args" (concat $job.args $args)) | nindent 8 }}
{{- end }}
{{- end }}
