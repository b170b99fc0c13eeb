{{- if .Values.networkPolicy.enabled }}
{{- $labels := include "kts.selector" . | fromYaml }}
{{- $nodes := list (dict "podSelector" (dict "matchLabels" (merge (dict "app.kubernetes.io/component" "node") $labels))) }}
{{- /* An empty list of peers would admit everyone, so the default is spelled out: the pods of this namespace. */}}
{{- $namespace := list (dict "podSelector" dict) }}
{{- $clients := prepend (.Values.networkPolicy.clients | default $namespace) (dict "podSelector" (dict "matchLabels" $labels)) }}
{{- $scrapers := .Values.networkPolicy.scrapers | default $namespace }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "kts.name" . }}
  labels: {{- include "kts.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{ toJson $labels }}
  policyTypes: [Ingress]
  ingress:
    - from: {{ toJson $nodes }}
      ports: [{ port: {{ .Values.ports.internal }} }, { port: {{ .Values.ports.controller }} }]
    - from: {{ toJson $clients }}
      ports:
        - port: {{ .Values.ports.client }}
        {{- range list .Values.dashboard .Values.schemaRegistry .Values.connect }}
        {{- if .enabled }}
        - port: {{ .port }}
        {{- end }}
        {{- end }}
    {{- if .Values.metrics.enabled }}
    - from: {{ toJson $scrapers }}
      ports:
        - port: {{ .Values.metrics.port }}
        {{- if and .Values.connect.enabled .Values.monitoring.podMonitor }}
        - port: {{ .Values.connect.port }}
        {{- end }}
    {{- end }}
    {{- if .Values.external.enabled }}
    - ports: [{ port: {{ .Values.external.port }} }]
    {{- end }}
{{- end }}
