{{/* Pod template that runs `quorumcall snapshot`. Takes `root`, `args`, and optionally a node's volume `claim`. */}}
{{- define "quorumcall.snapshotPod" -}}
{{- $backup := .root.Values.backup -}}
{{- $node := .root.Values.node -}}
{{- $component := list .root "backup" -}}
{{- $secret := $backup.secret | default (printf "%s-backup" .root.Release.Name) | quote -}}
metadata:
  {{- include "quorumcall.podMetadata" $component | nindent 2 }}
spec:
  {{- /* A pod with a node's volume is scheduled like the node, and has the node's access to the off-site backups. */}}
  {{- include "quorumcall.podSpec" (empty .claim | ternary $component (list .root "node")) | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: snapshot
      {{- include "quorumcall.container" $component | nindent 6 }}
      args:
        - snapshot
        {{- range .args }}
        - {{ include "quorumcall.literal" . }}
        {{- end }}
      env:
        - name: QUORUMCALL_IDENTITY
          value: /etc/quorumcall/backup/identity
        - name: QUORUMCALL_PASSPHRASE_FILE
          value: /etc/quorumcall/backup/passphrase
        {{- include "quorumcall.s3Env" (list $backup $secret) | nindent 8 }}
      volumeMounts:
        - {name: secret, mountPath: /etc/quorumcall/backup, readOnly: true}
        - {name: tmp, mountPath: /tmp}
        {{- if .claim }}
        - {name: data, mountPath: /var/lib/quorumcall}
        {{- with $node.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- end }}
  volumes:
    - name: secret
      secret: {secretName: {{ $secret }}, defaultMode: 0440}
    - name: tmp
      emptyDir: {}
    {{- with .claim }}
    - name: data
      persistentVolumeClaim: {claimName: {{ . }}}
    {{- with $node.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- end }}
{{- end }}
