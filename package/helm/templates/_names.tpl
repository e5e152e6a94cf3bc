{{- define "millrace.name" -}}
{{- $suffix := .Values.nameOverride | default "millrace" }}
{{- if .Values.fullnameOverride }}
  {{- .Values.fullnameOverride }}
{{- else }}
  {{- .Release.Name }}{{ if not (contains $suffix .Release.Name) }}-{{ $suffix }}{{ end }}
{{- end }}
{{- end }}

{{- define "millrace.generatedSecret" -}}
{{ include "millrace.name" . }}-token
{{- end }}

{{/* Ignores nameOverride, because Kubernetes refuses to change the selector of a Deployment. */}}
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
