{{- if include "kts.hasServiceAccount" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kts.name" . }}
  labels: {{- include "kts.labels" . | nindent 4 }}
  annotations: {{ toJson ((.Values.serviceAccount).annotations | default dict) }}
automountServiceAccountToken: false
{{- end }}
