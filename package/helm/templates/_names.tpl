{{- define "millrace.name" -}}
{{ .Release.Name }}{{ if not (contains "millrace" .Release.Name) }}-millrace{{ end }}
{{- end }}

{{- define "millrace.generatedSecret" -}}
{{ include "millrace.name" . }}-token
{{- end }}

{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Ends with the labels, so that an object can add its own. */}}
{{- define "millrace.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "millrace.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}
