apiVersion: v1
kind: ConfigMap
metadata:
  {{- /* The name depends on no value, so that the check before an upgrade always finds the running release's. */}}
  {{- include "regent.metadata" (list . (print .Release.Name "-chart-files")) | nindent 2 }}
data:
  replicas: {{ quote .Values.broker.replicas }}
  fixed: |
    {{- include "regent.fixed" . | nindent 4 }}
    {{ index (include "regent.listeners" . | fromYamlArray) (sub (len .Values.listeners) 1) | include "regent.fixedListener" }}
  regent: |
    #!/bin/sh
    exec regent "$@" --command-config /mnt/shared/config/client.properties \
    {{- if .Values.controllersOnly }}
        --zookeeper {{ squote .Values.zookeeper.connect }}
    {{- else }}
        --bootstrap-server {{ include "regent.bootstrap" . }}
    {{- end }}
  {{- include "regent.nodeFiles" . | nindent 2 }}
  {{- if not .Values.zookeeper.connect }}
  {{- include "regent.zookeeperFiles" . | nindent 2 }}
  {{- end }}
  {{- (.Files.Glob "scripts/{common,check-change,find-rack}").AsConfig | nindent 2 }}
