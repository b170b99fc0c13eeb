{{- $name := include "kts.name" . }}
{{- $monitoring := .Values.monitoring }}
{{- $labels := merge (include "kts.labels" . | fromYaml) ($monitoring.labels | default dict) }}
{{- if and (or $monitoring.podMonitor $monitoring.rules) (not .Values.metrics.enabled) }}
{{- fail "monitoring.podMonitor and monitoring.rules need metrics.enabled" }}
{{- end }}
{{- if $monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: {{- include "kts.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
    {{- if .Values.connect.enabled }}
    - port: rest
      scheme: {{ include "kts.scheme" . }}
      relabelings:
        - { action: keep, sourceLabels: [__meta_kubernetes_pod_container_name], regex: connect }
      {{- with .Values.connect.tlsSecretName | default .Values.tls.secretName }}
      tlsConfig:
        serverName: {{ include "kts.serviceHost" (list $ "connect") }}
        ca: { secret: { name: {{ quote . }}, key: ca.crt } }
        {{- if include "kts.servicesNeedCertificate" $ }}
        cert: { secret: { name: {{ quote . }}, key: tls.crt } }
        keySecret: { name: {{ quote . }}, key: tls.key }
        {{- end }}
      {{- end }}
      {{- with .Values.sasl.secretName }}
      basicAuth:
        username: { name: {{ $name }}-scraper, key: username }
        password: { name: {{ quote . }}, key: admin }
---
# A PodMonitor can take a user name only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-scraper
  labels: {{- include "kts.labels" $ | nindent 4 }}
data: { username: {{ b64enc "admin" }} }
      {{- end }}
    {{- end }}
{{- end }}
{{- if $monitoring.rules }}
{{- $nodes := printf `namespace="%s",pod=~"%s-[0-9]+"` .Release.Namespace $name }}
{{- $workers := printf `namespace="%s",pod=~"%s-connect-.+"` .Release.Namespace $name }}
{{- $rules := list
  (list "KafkaNodeDown" "warning" "10m" "A node does not serve its metrics."
    (printf "(sum(max by (pod) (up{%s})) or vector(0)) < %v" $nodes .Values.replicas))
  (list "KafkaNoActiveController" "critical" "1m" "There is no active controller, or more than one."
    (printf "sum(kafka_controller_kafkacontroller_activecontrollercount{%s}) != 1" $nodes))
  (list "KafkaOfflinePartitions" "critical" "1m" "Some partitions cannot be read or written."
    (printf "max(kafka_controller_kafkacontroller_offlinepartitionscount{%s}) > 0" $nodes))
  (list "KafkaUnderMinIsrPartitions" "critical" "1m" "Some partitions reject writes with acks=all."
    (printf "sum(kafka_server_replicamanager_underminisrpartitioncount{%s}) > 0" $nodes))
  (list "KafkaUnderReplicatedPartitions" "warning" "10m" "Some replicas are not in sync."
    (printf "sum(kafka_server_replicamanager_underreplicatedpartitions{%s}) > 0" $nodes))
  (list "KafkaOfflineLogDirectory" "critical" "1m" "A node's volume has failed."
    (printf "kafka_log_logmanager_offlinelogdirectorycount{%s} > 0" $nodes)) }}
{{- if .Values.connect.enabled }}
{{- $rules = concat $rules (list
  (list "KafkaConnectDown" "critical" "5m" "No Connect worker serves its metrics."
    (printf "(sum(up{%s}) or vector(0)) == 0" $workers))
  (list "KafkaConnectFailedConnector" "critical" "5m" "The connector {{ $labels.connector }} has failed."
    (printf `max by (connector) (kafka_connect_connector_status{%s,status="failed"}) > 0` $workers))
  (list "KafkaConnectFailedTask" "critical" "5m" "A task of the connector {{ $labels.connector }} has failed."
    (printf `max by (connector) (kafka_connect_connector_task_status{%s,status="failed"}) > 0` $workers))) }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  groups:
    - name: {{ $name }}
      rules:
        {{- range $rules }}
        - alert: {{ index . 0 }}
          labels: { severity: {{ index . 1 }}, namespace: {{ quote $.Release.Namespace }}, kafka_cluster: {{ $name }} }
          for: {{ index . 2 }}
          annotations: { summary: {{ index . 3 | quote }} }
          expr: {{ index . 4 | quote }}
        {{- end }}
{{- end }}
