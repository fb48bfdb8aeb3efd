{{- if .Values.metrics.podMonitor.enabled }}
{{- $metadata := include "regent.metadata" (list . (include "regent.fullname" .)) | fromYaml }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{ merge $metadata (dict "labels" .Values.metrics.podMonitor.labels) | toJson }}
spec:
  selector:
    matchLabels:
      {{- include "regent.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      {{- with .Values.metrics.podMonitor.existingSecret }}
      basicAuth: {username: {name: {{ quote . }}, key: username}, password: {name: {{ quote . }}, key: password}}
      {{- end }}
{{- end }}
