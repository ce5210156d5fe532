{{- $chat := .Values.gateway.chat }}
{{- if and .Values.gateway.enabled $chat.enabled }}
{{- if not (and $chat.queue $chat.origins (or $chat.tlsSecret $chat.trustedProxies)) }}
{{- fail "gateway.chat needs queue, origins, and tlsSecret or trustedProxies" }}
{{- end }}
{{- $component := list . "gateway" }}
# Separate from the gateway's Service, so that publishing the chat does not publish the web app.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-chat
  labels:
    {{- include "quorumcall.labels" $component | nindent 4 }}
  annotations:
    {{- toYaml $chat.service.annotations | nindent 4 }}
spec:
  {{- include "quorumcall.serviceType" $chat.service | nindent 2 }}
  selector:
    {{- include "quorumcall.labels" $component | nindent 4 }}
  ports:
    - name: chat
      port: {{ if $chat.tlsSecret }}443{{ else }}80{{ end }}
      targetPort: chat
      appProtocol: {{ if $chat.tlsSecret }}https{{ else }}http{{ end }}
{{- end }}
