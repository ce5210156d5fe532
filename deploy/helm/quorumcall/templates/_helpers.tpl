{{- define "quorumcall.site" -}}
{{ .Values.site | default .Release.Name }}
{{- end }}

{{/* Quotes an argument or environment value, in which Kubernetes would expand $(NAME) and $$. */}}
{{- define "quorumcall.literal" -}}
{{ . | replace "$" "$$" | quote }}
{{- end }}

{{/* A node's advertised address is POD.DOMAIN:7400. */}}
{{- define "quorumcall.domain" -}}
{{ .Values.node.domain | default (printf "%s-node.%s.svc.%s" .Release.Name .Release.Namespace .Values.clusterDomain) }}
{{- end }}

{{- define "quorumcall.firstAddress" -}}
{{ .Release.Name }}-node-0.{{ include "quorumcall.domain" . }}:7400
{{- end }}

{{- define "quorumcall.wildcard" -}}
{{ if .Values.ipv6 }}[::]{{ else }}0.0.0.0{{ end }}
{{- end }}

{{/* The following templates take (list $ COMPONENT), where COMPONENT is a key of the values. */}}

{{- define "quorumcall.labels" -}}
app.kubernetes.io/name: quorumcall
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "quorumcall.podMetadata" -}}
labels:
  {{- include "quorumcall.labels" . | nindent 2 }}
  {{- with (get (first .).Values (last .)).podLabels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with (get (first .).Values (last .)).podAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "quorumcall.podSpec" -}}
{{- $values := (first .).Values -}}
{{- $component := get $values (last .) -}}
{{- $scheduling := $component.scheduling -}}
serviceAccountName: {{ $component.serviceAccountName | default $values.serviceAccountName | quote }}
automountServiceAccountToken: false
{{- /* A Service named quorumcall-node would inject QUORUMCALL_NODE_* variables. */}}
enableServiceLinks: false
securityContext:
  {{- toYaml $values.podSecurityContext | nindent 2 }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with $scheduling }}
{{ toYaml . }}
{{- end }}
{{- if not (hasKey $scheduling "affinity") }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorumcall
              app.kubernetes.io/component: {{ last . }}
{{- end }}
{{- end }}

{{- define "quorumcall.container" -}}
{{- $root := first . -}}
{{- $image := $root.Values.image -}}
image: {{ printf "%s:%s" $image.repository ($image.tag | default $root.Chart.AppVersion) | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
resources:
  {{- toYaml (get $root.Values (last .)).resources | nindent 2 }}
{{- end }}

{{- define "quorumcall.logEnv" -}}
- name: QUORUMCALL_LOG_FORMAT
  value: {{ .Values.log.format }}
- name: QUORUMCALL_LOG
  value: {{ include "quorumcall.literal" .Values.log.filter }}
{{- end }}

{{/* Takes (list VALUES SECRET). Static keys take precedence over a workload identity, so the Secret may omit them. */}}
{{- define "quorumcall.s3Env" -}}
{{- $secret := last . -}}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" -}}
- name: {{ . }}
  valueFrom:
    secretKeyRef: {name: {{ $secret }}, key: {{ . }}, optional: true}
{{ end -}}
- name: AWS_REGION
  value: {{ quote (first .).region }}
{{- with (first .).endpoint }}
- name: AWS_ENDPOINT_URL
  value: {{ quote . }}
- name: AWS_ALLOW_HTTP
  value: {{ hasPrefix "http://" . | quote }}
{{- end }}
{{- with (first .).env }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Liveness does not depend on the quorum, so a partition restarts nothing. */}}
{{- define "quorumcall.probes" -}}
startupProbe:
  httpGet: {path: /livez, port: metrics}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 300
livenessProbe:
  httpGet: {path: /livez, port: metrics}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: metrics}
  periodSeconds: 2
  timeoutSeconds: 5
{{- end }}

{{/* Takes the `service` values. The Local policy preserves client addresses, for rate limits and the audit log. */}}
{{- define "quorumcall.serviceType" -}}
type: {{ .type }}
{{- if eq .type "LoadBalancer" }}
externalTrafficPolicy: Local
{{- with .loadBalancerClass }}
loadBalancerClass: {{ quote . }}
{{- end }}
{{- with .loadBalancerSourceRanges }}
loadBalancerSourceRanges: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}
