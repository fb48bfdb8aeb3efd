{{- /* Refuses what cannot work, where values.schema.json cannot say why. This file renders nothing. */}}
{{- $v := .Values }}
{{- $config := default dict $v.config }}
{{- $name := include "regent.fullname" . }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]*[a-z0-9])?$" $name) }}
  {{- fail (printf "%s cannot name a Service: set fullnameOverride to a letter followed by letters, digits and hyphens" $name) }}
{{- end }}
{{- if and $v.controllersOnly (not (and $v.zookeeper.connect $v.broker.firstId)) }}
  {{- fail "controllersOnly needs the cluster's zookeeper.connect, and a broker.firstId above the ids of its brokers" }}
{{- end }}
{{- range list "default.replication.factor" "delete.topic.enable" }}
  {{- if and $v.controllersOnly (kindIs "invalid" (index $config .)) }}
    {{- fail (printf "controllersOnly needs the brokers' value of %s in config, since a controller uses its own. Also copy their authorizer and policies" .) }}
  {{- end }}
{{- end }}
{{- if and $v.external.enabled (eq $v.external.type "LoadBalancer") (not (contains "{id}" $v.external.host)) }}
  {{- fail "each broker has its own LoadBalancer, so external.host must contain {id}" }}
{{- end }}
{{- if and $v.external.enabled $v.external.loadBalancerSourceRanges (ne $v.external.type "LoadBalancer") }}
  {{- fail "external.loadBalancerSourceRanges does not restrict node ports: set external.type to LoadBalancer" }}
{{- end }}
{{- range list $v.broker $v.zookeeper (default dict $v.hook) }}
  {{- range $label, $_ := pick (default dict .podLabels) "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" }}
    {{- fail (printf "remove %s from podLabels, since the chart selects its pods by that label" $label) }}
  {{- end }}
{{- end }}
{{- if and $v.metrics.podMonitor.enabled (not $v.metrics.enabled) }}
  {{- fail "metrics.podMonitor.enabled needs metrics.enabled" }}
{{- end }}
{{- if eq $v.sasl.user "zookeeper" }}
  {{- fail "sasl.user cannot be zookeeper, since that entry is the password of the ensemble" }}
{{- end }}

{{- $taken := $v.metrics.enabled | ternary (list "9600") (list) }}
{{- range include "regent.listeners" . | fromYamlArray }}
  {{- if or (has .name $taken) (has (toString .port) $taken) }}
    {{- fail (printf "the name or the port of listener %s is used twice" .name) }}
  {{- end }}
  {{- $taken = concat $taken (list .name (toString .port)) }}
  {{- if and (hasSuffix "SSL" .protocol) (not (or $v.tls.existingSecret $v.existingConfigSecret)) }}
    {{- fail (printf "listener %s needs tls.existingSecret, or stores in existingConfigSecret" .name) }}
  {{- else if and (hasPrefix "SASL" .protocol) (not (or $v.sasl.existingSecret $v.existingConfigSecret)) }}
    {{- fail (printf "listener %s needs sasl.existingSecret, or logins in existingConfigSecret" .name) }}
  {{- else if and (ne .protocol "PLAINTEXT") (not (or $v.zookeeper.connect (include "regent.zookeeperSecret" $))) }}
    {{- fail "an open ZooKeeper would give anyone control of this secured cluster: set zookeeper.existingSecret" }}
  {{- end }}
{{- end }}

{{- $owners := dict "broker.id" "broker.firstId" "node.id" "broker.firstId" "zookeeper.connect" "zookeeper.connect"
  "listeners" "listeners" "advertised.listeners" "listeners and external" "listener.security.protocol.map" "listeners"
  "security.inter.broker.protocol" "listeners" "log.dir" "broker.persistence" "log.dirs" "broker.persistence"
  "inter.broker.listener.name" "listeners" "dataDir" "zookeeper.persistence" "clientPort" "tls" "secureClientPort" "tls" }}
{{- if $v.racks.enabled }}{{ $_ := set $owners "broker.rack" "racks" }}{{ end }}
{{- if $v.metrics.enabled }}{{ $_ := set $owners "regent.admin.listener" "metrics" }}{{ end }}
{{- /* The prefixes leave out the keys of plug-ins, which may take units. */}}
{{- $numericKeys := `^(connections|controller|fetch|group|log|message|offsets|producer|queued|regent|replica|request|socket|transaction|zookeeper)\..*\.(ms|seconds|minutes|hours|bytes)$` }}
{{- range $key, $value := merge (dict) $config (default dict $v.zookeeper.config) }}
  {{- if hasKey $owners $key }}
    {{- fail (printf "the chart sets the key %s, according to the value %s" $key (get $owners $key)) }}
  {{- else if has $key (list "process.roles" "controller.quorum.voters") }}
    {{- fail (printf "remove the key %s, since Regent has no KRaft mode" $key) }}
  {{- else if regexMatch "(?i)(password|secret|\\.token|(secret|master|keystore|access|api)\\.key|jaas\\.config|admin\\.users|user\\.info)$" $key }}
    {{- fail (printf "the key %s would stand in a ConfigMap: put it into existingConfigSecret" $key) }}
  {{- else if and (eq $key "regent.node.roles") (eq $v.controllersOnly (contains "broker" (toString $value))) }}
    {{- fail "regent.node.roles contradicts controllersOnly, which decides whether the pods hold data" }}
  {{- else if regexMatch `[^\t\n\r -~\x{80}-\x{ffff}]` (toString $value) }}
    {{- fail (printf "the chart cannot escape a character in the value of %s: put it into existingConfigSecret" $key) }}
  {{- else if and (kindIs "float64" $value) (regexMatch "^-?[0-9]{16}|e" (toJson $value)) }}
    {{- fail (printf "put the value of %s in quotes, since Helm rounds such numbers" $key) }}
  {{- else if and (regexMatch $numericKeys $key) (kindIs "string" $value) (not (regexMatch `^\s*[-+]?[0-9]*\s*$|\$\{` (toString $value))) }}
    {{- fail (printf "%s is %s, but must be a whole number without a unit" $key $value) }}
  {{- else if and (regexMatch "replication\\.factor$|min\\.(isr|insync\\.replicas)$" $key) (not $v.zookeeper.connect) (gt (int $value) (int $v.broker.replicas)) }}
    {{- fail (printf "%s is %v, but broker.replicas is only %v" $key $value $v.broker.replicas) }}
  {{- end }}
{{- end }}
{{- $maxId := get $config "reserved.broker.max.id" | default 1000 | int64 }}
{{- if gt (add $v.broker.firstId $v.broker.replicas -1) $maxId }}
  {{- fail (printf "ids above %d are reserved: lower broker.firstId, or raise reserved.broker.max.id in config" $maxId) }}
{{- end }}
{{- if and $v.sasl.existingSecret (get $config "super.users") }}
  {{- if not (get $config "super.users" | nospace | splitList ";" | has (print "User:" $v.sasl.user)) }}
    {{- fail (printf "super.users must contain User:%s, as whom the nodes log in" $v.sasl.user) }}
  {{- end }}
{{- end }}
{{- $keys := merge (dict) $config (include "regent.nodeDefaults" . | fromYaml) }}
{{- $mechanism := get $keys "sasl.mechanism.inter.broker.protocol" }}
{{- if and $v.sasl.existingSecret (not (contains $mechanism (get $keys "sasl.enabled.mechanisms"))) }}
  {{- fail (printf "sasl.enabled.mechanisms must contain %s, with which the nodes log in" $mechanism) }}
{{- end }}
{{- if and (get $keys "authorizer.class.name" | toString | hasSuffix ".AclAuthorizer")
  (not (or (get $keys "super.users") (get $keys "allow.everyone.if.no.acl.found") $v.existingConfigSecret $v.zookeeper.connect)) }}
  {{- fail "the authorizer would refuse the nodes themselves: set sasl.existingSecret, or super.users in config" }}
{{- end }}

{{- /* The rest needs a cluster. Every namespace has this ConfigMap. */}}
{{- $namespace := .Release.Namespace }}
{{- if lookup "v1" "ConfigMap" $namespace "kube-root-ca.crt" }}
  {{- range list (list $v.tls.existingSecret "tls.crt" "tls.key" "ca.crt") (list $v.sasl.existingSecret $v.sasl.user)
    (list (include "regent.zookeeperSecret" .) "zookeeper") (list $v.existingConfigSecret) }}
    {{- if $secret := first . }}
      {{- $found := lookup "v1" "Secret" $namespace $secret }}
      {{- if not $found }}{{ fail (printf "the Secret %s does not exist in the namespace %s" $secret $namespace) }}{{ end }}
      {{- range rest . }}
        {{- if not (dig "data" . "" $found) }}{{ fail (printf "the Secret %s needs the entry %s" $secret .) }}{{ end }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- /* The hook checks this too, but it may be switched off, and it runs the script of the installed chart. */}}
  {{- range $component, $values := include "regent.components" . | fromYaml }}
    {{- $set := print $name "-" $component }}
    {{- range lookup "apps/v1" "StatefulSet" $namespace $set | dig "spec" "volumeClaimTemplates" list }}
      {{- $old := dict "size" .spec.resources.requests.storage "storageClass" (default "" .spec.storageClassName) }}
      {{- $new := $values.persistence }}
      {{- if or (ne (include "regent.bytes" $old.size) (include "regent.bytes" $new.size)) (ne $old.storageClass (default "" $new.storageClass)) }}
        {{- fail (printf "a rollout cannot change that %s. To grow the volumes, enlarge the claims data-%s-*, run \"kubectl delete statefulset %s --cascade=orphan\", and upgrade again. See docs/guide/kubernetes.md" (include "regent.volume" (list $component $old)) $set $set) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if .Release.IsInstall }}
    {{- range $component, $values := include "regent.components" . | fromYaml }}
      {{- $prefix := printf "data-%s-%s-" $name $component }}
      {{- $count := 0 }}
      {{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
        {{- if regexMatch (printf "^%s[0-9]+$" $prefix) .metadata.name }}
          {{- $count = trimPrefix $prefix .metadata.name | add1 | max $count }}
        {{- end }}
      {{- end }}
      {{- if or (gt $count (int $values.replicas)) (and $count (eq $component "zookeeper") (lt $count (int $values.replicas))) }}
        {{- fail (printf "the volume claims %s* are from an earlier cluster: set %s.replicas=%d, or delete those whose data you do not need" $prefix $component $count) }}
      {{- else if and (eq $component "zookeeper") (not $count) $v.sasl.existingSecret (hasPrefix "SCRAM" $mechanism) }}
        {{- fail "a new ZooKeeper has no users of SCRAM: let the nodes log in with PLAIN until you have added theirs" }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
