{{- /*
Rejects an upgrade that would begin by stopping a second node. An update begins with the highest ordinal, so that pod may
be down, as it is after a failed update. If the quorum is already lost, the upgrade may be the repair.
*/}}
{{- $name := include "kts.name" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- if and $set .Release.IsUpgrade (not .Values.upgradeWhileNodesAreDown) }}
{{- $count := min $set.spec.replicas .Values.replicas | int }}
{{- $down := list }}
{{- $voters := 0 }}
{{- range $ordinal := until $count }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name $ordinal)) }}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end }}
{{- end }}
{{- if and $isReady (lt $ordinal (int $.Values.controllers)) }}{{ $voters = add1 $voters }}{{ end }}
{{- if and (not $isReady) (lt (add1 $ordinal) $count) }}{{ $down = append $down (printf "%s-%d" $name $ordinal) }}{{ end }}
{{- end }}
{{- if and $down (gt (mul 2 $voters) (int .Values.controllers)) }}
{{- fail (printf "%s is not ready, and the upgrade could stop another node; wait for it, or set upgradeWhileNodesAreDown=true" (join ", " $down)) }}
{{- end }}
{{- end }}
