{{- $name := include "millrace.generatedSecret" . }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace $name }}
{{- /* Helm deletes what a chart stops rendering, but token.existingSecret or another program may use this Secret. */}}
{{- $isOfThisRelease := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $stored) .Release.Name }}
{{- if or (include "millrace.tokenSecret" . | fromYaml).isGenerated $isOfThisRelease }}
# One token for all instances, so that a command in any pod reaches the leader. An upgrade keeps it.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" . | nindent 2 }}
data:
  token: {{ dig "data" "token" (randAlphaNum 40 | b64enc) $stored | quote }}
{{- end }}
