{{- $gateway := .Values.gateway }}
{{- if $gateway.enabled }}
{{- if not (or $gateway.tlsSecret $gateway.trustedProxies) }}
{{- fail "set gateway.tlsSecret, or gateway.trustedProxies if a proxy terminates TLS" }}
{{- end }}
{{- if and $gateway.url (gt (int $gateway.replicas) 1) }}
{{- fail "gateway.url needs gateway.replicas=1, because web sessions cannot be load-balanced" }}
{{- end }}
{{- $chat := $gateway.chat }}
{{- $component := list . "gateway" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-gateway
  labels:
    {{- include "quorumcall.labels" $component | nindent 4 }}
spec:
  replicas: {{ $gateway.replicas }}
  strategy:
    {{- if $gateway.url }}
    # Two ready pods would split each agent's requests.
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
    {{- else }}
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
    {{- end }}
  selector:
    matchLabels:
      {{- include "quorumcall.labels" $component | nindent 6 }}
  template:
    metadata:
      {{- include "quorumcall.podMetadata" $component | nindent 6 }}
    spec:
      {{- include "quorumcall.podSpec" $component | nindent 6 }}
      containers:
        - name: gateway
          {{- include "quorumcall.container" $component | nindent 10 }}
          args: [gateway, run]
          env:
            - name: QUORUMCALL_GATEWAY__SITE
              value: {{ include "quorumcall.site" . | quote }}
            - name: QUORUMCALL_GATEWAY__IDENTITY
              value: /etc/quorumcall/gateway/identity
            - name: QUORUMCALL_GATEWAY__HTTP__LISTEN
              value: '{{ include "quorumcall.wildcard" . }}:8443'
            - name: QUORUMCALL_GATEWAY__METRICS__LISTEN
              value: '{{ include "quorumcall.wildcard" . }}:9465'
            - name: STATE_DIRECTORY
              value: /var/lib/quorumcall-gateway
            {{- if $gateway.tlsSecret }}
            - name: QUORUMCALL_GATEWAY__HTTP__CERTIFICATE
              value: /etc/quorumcall/tls/tls.crt
            - name: QUORUMCALL_GATEWAY__HTTP__KEY
              value: /etc/quorumcall/tls/tls.key
            {{- end }}
            {{- with $gateway.trustedProxies }}
            - name: QUORUMCALL_GATEWAY__HTTP__TRUSTED_PROXIES
              value: {{ toJson . | quote }}
            {{- end }}
            {{- if $gateway.url }}
            - name: QUORUMCALL_GATEWAY__PAGES__ADDRESS
              value: {{ quote $gateway.url }}
            - name: QUORUMCALL_GATEWAY__PAGES__OTHERS
              value: {{ without $gateway.otherUrls $gateway.url | toJson | quote }}
            {{- end }}
            {{- if $chat.enabled }}
            - name: QUORUMCALL_GATEWAY__CHAT__LISTEN
              value: '{{ include "quorumcall.wildcard" . }}:8444'
            - name: QUORUMCALL_GATEWAY__CHAT__QUEUE
              value: {{ quote $chat.queue }}
            - name: QUORUMCALL_GATEWAY__CHAT__ORIGINS
              value: {{ toJson $chat.origins | quote }}
            - name: QUORUMCALL_GATEWAY__CHAT__OTHERS
              value: {{ toJson $chat.otherUrls | quote }}
            - name: QUORUMCALL_GATEWAY__CHAT__TRUSTED_PROXIES
              value: {{ toJson $chat.trustedProxies | quote }}
            {{- if $chat.tlsSecret }}
            - name: QUORUMCALL_GATEWAY__CHAT__CERTIFICATE
              value: /etc/quorumcall/chat-tls/tls.crt
            - name: QUORUMCALL_GATEWAY__CHAT__KEY
              value: /etc/quorumcall/chat-tls/tls.key
            {{- end }}
            {{- end }}
            {{- include "quorumcall.logEnv" . | nindent 12 }}
            {{- with $gateway.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: web, containerPort: 8443}
            {{- if $chat.enabled }}
            - {name: chat, containerPort: 8444}
            {{- end }}
            - {name: metrics, containerPort: 9465}
          {{- include "quorumcall.probes" . | nindent 10 }}
          # The gateway exits immediately on SIGTERM, so load balancers must remove it first.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          volumeMounts:
            - {name: identity, mountPath: /etc/quorumcall/gateway, readOnly: true}
            - {name: state, mountPath: /var/lib/quorumcall-gateway}
            - {name: tmp, mountPath: /tmp}
            {{- if $gateway.tlsSecret }}
            - {name: tls, mountPath: /etc/quorumcall/tls, readOnly: true}
            {{- end }}
            {{- if and $chat.enabled $chat.tlsSecret }}
            - {name: chat-tls, mountPath: /etc/quorumcall/chat-tls, readOnly: true}
            {{- end }}
            {{- range $index, $name := $gateway.extraSecrets }}
            - {name: extra-{{ $index }}, mountPath: /etc/quorumcall/extra/{{ $name }}, readOnly: true}
            {{- end }}
      volumes:
        - name: identity
          secret:
            secretName: {{ $gateway.identitySecret | default (printf "%s-gateway" .Release.Name) | quote }}
            defaultMode: 0440
        - name: state
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        {{- if and $chat.enabled $chat.tlsSecret }}
        - name: chat-tls
          secret: {secretName: {{ quote $chat.tlsSecret }}, defaultMode: 0440}
        {{- end }}
        {{- with $gateway.tlsSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 0440}
        {{- end }}
        {{- range $index, $name := $gateway.extraSecrets }}
        - name: extra-{{ $index }}
          secret: {secretName: {{ quote $name }}, defaultMode: 0440}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-gateway
  labels:
    {{- include "quorumcall.labels" $component | nindent 4 }}
  annotations:
    {{- toYaml $gateway.service.annotations | nindent 4 }}
spec:
  {{- include "quorumcall.serviceType" $gateway.service | nindent 2 }}
  selector:
    {{- include "quorumcall.labels" $component | nindent 4 }}
  ports:
    - name: web
      port: {{ if $gateway.tlsSecret }}443{{ else }}80{{ end }}
      targetPort: web
      appProtocol: {{ if $gateway.tlsSecret }}https{{ else }}http{{ end }}
{{- end }}
