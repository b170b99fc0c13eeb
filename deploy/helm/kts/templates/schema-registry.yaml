{{- define "kts.registryProperties" -}}
listeners={{ include "kts.scheme" . }}://0.0.0.0:{{ .Values.schemaRegistry.port }}
host.name={{ include "kts.serviceHost" (list . "schema-registry") }}
kafkastore.bootstrap.servers={{ include "kts.bootstrap" . }}
kafkastore.topic.replication.factor={{ min 3 .Values.controllers }}
{{- include "kts.prefixed" (list "kafkastore." (include "kts.brokerClient" .)) }}
{{- include "kts.secretFiles" . }}
{{- if .Values.tls.secretName }}{{ include "kts.keyStore" . }}{{ end }}
{{- if include "kts.servicesNeedCertificate" . }}
{{- include "kts.trustStore" . }}
ssl.client.authentication=REQUIRED
{{- end }}
{{- if .Values.sasl.secretName }}
kts.users.file=/tmp/users
{{- end }}
{{- end }}

{{- if .Values.schemaRegistry.enabled }}
{{- include "kts.httpService" (dict "root" . "component" "schema-registry" "key" "schemaRegistry"
  "properties" (include "kts.registryProperties" .)
  "topic" (get (.Values.schemaRegistry.config | default dict) "kafkastore.topic" | default "_schemas")
  "users" (prepend .Values.sasl.users "admin" | uniq)) }}
{{- end }}
