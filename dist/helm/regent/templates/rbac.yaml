{{- if .Values.racks.enabled }}
{{- $account := print (include "regent.fullname" .) "-racks" }}
{{- $role := omit (include "regent.metadata" (list . (print $account "." .Release.Namespace)) | fromYaml) "namespace" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "regent.metadata" (list . $account) | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {{ toJson $role }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {{ toJson $role }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role.name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
