{{- /* After `helm upgrade --reuse-values` from chart 1.2, the value `service` is absent. */}}
{{- $service := default dict .Values.service }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "millrace.name" . }}
  {{- merge (include "millrace.metadata" . | fromYaml) (dict "labels" (default dict $service.labels)) | toYaml | nindent 2 }}
  {{- with $service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- range $key := list "type" "clusterIP" "externalTrafficPolicy" "loadBalancerClass" "loadBalancerSourceRanges" }}
  {{- with get $service $key }}
  {{ $key }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  # An instance that cannot join its cluster is not ready, and its page says why.
  publishNotReadyAddresses: true
  selector:
    {{- include "millrace.selector" . | nindent 4 }}
  ports:
    - name: http
      port: {{ $service.port | default 3000 }}
      targetPort: http
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
