{{/*
The Secret with the token, as `name`, `key` and `isGenerated`; empty if config or env gives the token.
After `helm upgrade --reuse-values` from chart 1.2, the value `token` is absent.
*/}}
{{- define "millrace.tokenSecret" -}}
{{- $givenBy := "" }}
{{- range .Values.env }}
  {{- if and (has .name (list "HTTP_TOKEN" "HTTP_TOKEN_FILE")) (or .value .valueFrom) (ne (toString .value) "/run/millrace/token") }}
    {{- $givenBy = printf "%s in env" .name }}
  {{- end }}
{{- end }}
{{- with (include "millrace.settings" . | fromYaml).http.token }}
  {{- /* http.token may name the file that the chart mounts, and then needs it. */}}
  {{- $givenBy = regexMatch `/run/millrace/|HTTP_TOKEN_FILE` (toJson .) | ternary "" "http.token in config" }}
{{- end }}
{{- $token := default dict .Values.token }}
{{- if and $token.existingSecret $givenBy }}
  {{- fail (printf "token.existingSecret and %s both give the token: remove one of them" $givenBy) }}
{{- else if $token.existingSecret }}
  {{- dict "name" $token.existingSecret "key" ($token.key | default "token") | toYaml }}
{{- else if not $givenBy }}
  {{- dict "name" (include "millrace.generatedSecret" .) "key" "token" "isGenerated" true | toYaml }}
{{- end }}
{{- end }}
