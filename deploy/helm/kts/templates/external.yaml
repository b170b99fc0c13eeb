{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- if not (or (include "kts.requiresAuthentication" .) $external.allowUnauthenticated) }}
{{- fail "external.enabled needs sasl.secretName or tls.clientAuth=required; to let anyone read and write, set external.allowUnauthenticated=true" }}
{{- end }}
{{- if has (toString $external.port) (append (values .Values.ports) .Values.metrics.port | toStrings) }}
{{- fail (printf "external.port %v is already in ports or metrics.port; choose another" $external.port) }}
{{- end }}
{{- if eq $external.type "LoadBalancer" }}
{{- if and $external.host (not (contains "{id}" $external.host)) }}
{{- fail "external.host must contain {id}, because each broker has its own load balancer" }}
{{- end }}
{{- else if $external.loadBalancerSourceRanges }}
{{- fail "external.loadBalancerSourceRanges needs external.type=LoadBalancer" }}
{{- end }}
{{- $name := include "kts.name" . }}
{{- range $index, $id := prepend (until (int .Values.replicas) | toStrings) "bootstrap" }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}{{ if $index }}-{{ $id }}{{ end }}-external
  labels: {{- include "kts.labels" $ | nindent 4 }}
  annotations: {{ toJson ($external.annotations | default dict) | replace "{id}" $id }}
spec:
  type: {{ $external.type }}
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "kts.selector" $ | nindent 4 }}
    app.kubernetes.io/component: node
    {{- if $index }}
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }}
  # A broker leads partitions before its pod is ready, and while the pod waits to stop.
  publishNotReadyAddresses: true
    {{- end }}
  ports:
    - name: external
      port: {{ $external.port }}
      targetPort: external
      {{- with $external.firstNodePort }}
      nodePort: {{ add . $index }}
      {{- end }}
{{- end }}
{{- end }}
