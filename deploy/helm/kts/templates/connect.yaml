{{- define "kts.connectProperties" -}}
listeners={{ include "kts.scheme" . }}://0.0.0.0:{{ .Values.connect.port }}
kts.allowed.hosts={{ include "kts.serviceHost" (list . "connect") }},{{ include "kts.name" . }}-connect.{{ .Release.Namespace }}
bootstrap.servers={{ include "kts.bootstrap" . }}
{{- /* The names differ from Kafka's defaults, so that the worker never shares topics with an existing Connect cluster. */}}
{{- $group := printf "%s-connect" (include "kts.name" .) }}
group.id={{ $group }}
{{ include "kts.brokerClient" . }}
{{- include "kts.secretFiles" . }}
{{- $providers := ternary "dir,env" "env" (ne (include "kts.secretFiles" .) "") }}
config.providers={{ $providers }}
config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
{{- if .Values.tls.secretName }}
{{- include "kts.prefixed" (list "listeners.https." (include "kts.keyStore" .)) }}
{{- end }}
{{- if include "kts.servicesNeedCertificate" . }}
{{- include "kts.prefixed" (list "listeners.https." (include "kts.trustStore" .)) }}
listeners.https.ssl.client.auth=required
{{- end }}
{{- if .Values.sasl.secretName }}
kts.users.file=/tmp/users
{{- else if not (include "kts.servicesNeedCertificate" .) }}
{{- /* The empty list also keeps connectors from reading the worker's key through the provider. */}}
kts.allowed.paths=
{{- end }}
{{- if .Values.schemaRegistry.enabled }}
{{- range list "key.converter." "value.converter." }}
{{- include "kts.prefixed" (list . (include "kts.registryClient" $)) }}
{{- end }}
{{- end }}
{{- end }}

{{- if .Values.connect.enabled }}
{{- $hasCertificateAcls := and (ne .Values.tls.clientAuth "none") (not .Values.sasl.secretName) (include "kts.hasOwnAuthorizer" .) }}
{{- $hasNodeKey := and .Values.tls.secretName (has .Values.connect.tlsSecretName (list "" .Values.tls.secretName)) }}
{{- if not (or .Values.sasl.secretName (include "kts.servicesNeedCertificate" .)) }}
{{- if not .Values.connect.allowUnauthenticated }}
{{- fail "connect.enabled needs sasl.secretName or tls.clientAuth=required; to let anyone run connectors, set connect.allowUnauthenticated=true" }}
{{- end }}
{{- if $hasNodeKey }}
{{- fail "without authentication, Connect must not have the nodes' private key; set connect.tlsSecretName to a Secret with its own certificate" }}
{{- end }}
{{- end }}
{{- if and $hasCertificateAcls $hasNodeKey }}
{{- fail "with an authorizer and without SASL, set connect.tlsSecretName to a Secret with Connect's own certificate; otherwise every client could run connectors as a node" }}
{{- end }}
{{- /* Connectors run as admin, so no other user may create them. */}}
{{- include "kts.httpService" (dict "root" . "component" "connect" "key" "connect"
  "properties" (include "kts.connectProperties" .)
  "topic" (get (.Values.connect.config | default dict) "config.storage.topic" | default (printf "%s-connect-configs" (include "kts.name" .)))
  "users" (list "admin")) }}
{{- end }}
