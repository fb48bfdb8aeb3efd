{{/* A properties file, from (list DEFAULTS_IN_YAML KEYS). Without toJson, 604800000 would become 6.048e+08. */}}
{{- define "regent.properties" -}}
{{- $keys := first . | fromYaml }}
{{- range $key, $value := last . }}{{ $_ := set $keys $key $value }}{{ end }}
{{- range $key, $value := $keys }}
{{- if kindIs "string" $value }}
{{ $key }}={{ printf "%+q" $value | trimPrefix "\"" | trimSuffix "\"" }}
{{- else if not (kindIs "invalid" $value) }}
{{ $key }}={{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "regent.nodeDefaults" -}}
{{- $listeners := include "regent.listeners" . | fromYamlArray -}}
listeners: {{ range $i, $each := $listeners }}{{ if $i }},{{ end }}{{ .name }}://:{{ .port }}{{ end }}
listener.security.protocol.map: {{ range $i, $each := $listeners }}{{ if $i }},{{ end }}{{ .name }}:{{ .protocol }}{{ end }}
inter.broker.listener.name: {{ quote (last .Values.listeners).name }}
# The volumes have the names and the layout of Bitnami's chart.
log.dirs: /data/data
zookeeper.connect: {{ include "regent.zookeeperConnect" . | quote }}
# When all pods start at once, a node that exits would be restarted with a growing delay.
zookeeper.connection.timeout.ms: 300000
{{- if .Values.controllersOnly }}
regent.node.roles: controller
regent.controller.preferred: true
{{- else }}
{{- $factor := min 3 .Values.broker.replicas }}
default.replication.factor: {{ $factor }}
offsets.topic.replication.factor: {{ $factor }}
transaction.state.log.replication.factor: {{ $factor }}
min.insync.replicas: {{ sub $factor 1 | max 1 }}
transaction.state.log.min.isr: {{ sub $factor 1 | max 1 }}
{{- end }}
{{- if .Values.metrics.enabled }}
regent.admin.listener: 0.0.0.0:9600
{{- end }}
{{- if .Values.sasl.existingSecret }}
sasl.enabled.mechanisms: PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
sasl.mechanism.inter.broker.protocol: PLAIN
{{- if get (default dict .Values.config) "authorizer.class.name" }}
super.users: User:{{ .Values.sasl.user }}
{{- end }}
{{- end }}
{{- if .Values.tls.existingSecret }}
ssl.keystore.type: PEM
ssl.keystore.location: /mnt/shared/config/keystore.pem
ssl.truststore.type: PEM
ssl.truststore.location: /run/secrets/tls/ca.crt
{{- if not .Values.zookeeper.connect }}
zookeeper.ssl.client.enable: true
zookeeper.ssl.truststore.type: PEM
zookeeper.ssl.truststore.location: /run/secrets/tls/ca.crt
{{- end }}
{{- end }}
{{- end }}

{{- define "regent.zookeeperDefaults" -}}
dataDir: /data/data
{{- if gt (int .Values.zookeeper.replicas) 1 }}
{{- range until (int .Values.zookeeper.replicas) }}
server.{{ add1 . }}: {{ include "regent.fullname" $ }}-zookeeper-{{ . }}.{{ include "regent.domain" $ }}:2888:3888
{{- end }}
{{- end }}
# A pod cannot bind the address of its Service.
quorumListenOnAllIPs: true
# docs/guide/ensemble.md explains the times.
tickTime: 200
initLimit: 100
syncLimit: 25
minSessionTimeout: 4000
maxSessionTimeout: 40000
4lw.commands.whitelist: srvr,conf
autopurge.snapRetainCount: 5
autopurge.purgeInterval: 1
{{- if include "regent.zookeeperSecret" . }}
java.security.auth.login.config: /mnt/shared/config/jaas.conf
sessionRequireClientSASLAuth: true
quorum.auth.enableSasl: true
quorum.auth.learnerRequireSasl: true
quorum.auth.serverRequireSasl: true
{{- end }}
{{- if .Values.tls.existingSecret }}
secureClientPort: 2181
sslQuorum: true
sslQuorumReloadCertFiles: true
{{- range list "ssl" "ssl.quorum" }}
{{ . }}.keyStore.location: /mnt/shared/config/keystore.pem
{{ . }}.trustStore.location: /run/secrets/tls/ca.crt
{{ . }}.trustStore.type: PEM
{{ . }}.clientAuth: none
{{- end }}
{{- else }}
clientPort: 2181
{{- end }}
{{- end }}

{{/* A change of these files restarts the nodes. Adding a fourth broker changes none of them. */}}
{{- define "regent.nodeFiles" -}}
{{- $listeners := include "regent.listeners" . | fromYamlArray -}}
server.properties: |
  {{- include "regent.properties" (list (include "regent.nodeDefaults" .) .Values.config) | trim | nindent 2 }}
variables: |
  FIRST_ID={{ int .Values.broker.firstId }}
  ZOOKEEPER='{{ include "regent.zookeeperConnect" . }}'
  CLIENT_PROTOCOL={{ (first $listeners).protocol }}
  SASL_USER={{ .Values.sasl.user }}
  SASL_LISTENERS='{{ range $listeners }}{{ if hasPrefix "SASL" .protocol }} {{ lower .name }}{{ end }}{{ end }}'
  ADVERTISED={{ range $i, $each := .Values.listeners }}{{ if $i }},{{ end }}{{ .name }}://$HOSTNAME.{{ include "regent.domain" $ }}:{{ .port }}{{ end }}
  {{- with .Values.external }}
  {{- if .enabled }}
  EXTERNAL_NAME={{ .name }}
  EXTERNAL_HOST={{ .host | default "$NODE_IP" }}
  EXTERNAL_PORT={{ eq .type "NodePort" | ternary .firstNodePort .port }}
  EXTERNAL_TYPE={{ .type }}
  {{- end }}
  {{- end }}
{{ (.Files.Glob "scripts/start-node").AsConfig }}
{{- end }}

{{- define "regent.zookeeperFiles" -}}
zookeeper.properties: |
  {{- include "regent.properties" (list (include "regent.zookeeperDefaults" .) .Values.zookeeper.config) | trim | nindent 2 }}
{{ (.Files.Glob "scripts/start-zookeeper").AsConfig }}
{{- end }}
