{{- if and .Values.zookeeper.networkPolicy (not .Values.zookeeper.connect) }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "regent.metadata" (list . (print (include "regent.fullname" .) "-zookeeper")) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "regent.selectorLabels" . | nindent 6 }}
      app.kubernetes.io/component: zookeeper
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "regent.selectorLabels" . | nindent 14 }}
{{- end }}
