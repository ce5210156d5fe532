{{- $gateway := .Values.gateway }}
{{- if and $gateway.enabled $gateway.ingress.enabled }}
{{- if not (and $gateway.url $gateway.trustedProxies) }}
{{- fail "gateway.ingress needs gateway.url and gateway.trustedProxies" }}
{{- end }}
{{- $host := (urlParse $gateway.url).hostname }}
{{- /* The settings of deploy/proxy/nginx.conf for ingress-nginx. Other controllers ignore them. */}}
{{- $defaults := dict
  "nginx.ingress.kubernetes.io/enable-access-log" "false"
  "nginx.ingress.kubernetes.io/proxy-body-size" "0"
  "nginx.ingress.kubernetes.io/proxy-buffer-size" "16k"
  "nginx.ingress.kubernetes.io/proxy-read-timeout" "300"
  "nginx.ingress.kubernetes.io/proxy-request-buffering" "off" }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}-gateway
  labels:
    {{- include "quorumcall.labels" (list . "gateway") | nindent 4 }}
  annotations:
    {{- mergeOverwrite $defaults ($gateway.ingress.annotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- with $gateway.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      {{- with $gateway.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ .Release.Name }}-gateway
                port: {name: web}
{{- end }}
