{{- $name := include "millrace.name" . }}
{{- $settings := include "millrace.settings" . | fromYaml }}
{{- $scheme := empty $settings.http.tls | ternary "HTTP" "HTTPS" }}
{{- $token := include "millrace.tokenSecret" . | fromYaml }}
{{- $isCluster := gt (int $settings.cluster.size) 1 }}
{{- $containerSecurity := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
# Instances need no lasting names, and a StatefulSet would not replace the pod of a lost node.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  {{- include "millrace.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.instances }}
  strategy:
    {{- if $isCluster }}
    # A fourth instance would wait for a free place, and never become ready.
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
    {{- else }}
    type: Recreate
    {{- end }}
  selector:
    matchLabels:
      {{- include "millrace.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "millrace.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- merge (dict "checksum/config" (include "millrace.file" . | sha256sum)) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      {{- range $key := list "serviceAccountName" "priorityClassName" "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "terminationGracePeriodSeconds" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- if and $isCluster (not .Values.affinity) }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "millrace.selector" . | nindent 20 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- $ownPods := dict "matchLabels" (include "millrace.selector" $ | fromYaml) }}
        {{- range . }}
        - {{ set (deepCopy .) "labelSelector" (dig "labelSelector" $ownPods .) | toJson }}
        {{- end }}
      {{- end }}
      {{- if not .Values.serviceAccountName }}
      automountServiceAccountToken: false
      {{- end }}
      # A Service named http or raft would set HTTP_PORT or RAFT_PORT.
      enableServiceLinks: false
      securityContext:
        {{- $restricted := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") "fsGroupChangePolicy" "OnRootMismatch" }}
        {{- mergeOverwrite $restricted (default dict .Values.podSecurityContext) | toYaml | nindent 8 }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- range . }}
        - {{ set (deepCopy .) "securityContext" (dig "securityContext" $containerSecurity .) | toJson }}
        {{- end }}
      {{- end }}
      containers:
        - name: millrace
          {{- if .Values.image.digest }}
          image: {{ printf "%s@%s" .Values.image.repository .Values.image.digest | quote }}
          {{- else }}
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          {{- end }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [run{{ if .Values.config }}, /etc/millrace/millrace.yaml{{ end }}{{ range .Values.extraArgs }}, {{ toJson . }}{{ end }}]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- range $variable, $value := include "millrace.variables" . | fromYaml }}
            - {name: {{ $variable }}, value: {{ quote $value }}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          ports:
            - {name: http, containerPort: {{ $settings.http.port }}}
            {{- if $isCluster }}
            - {name: elections, containerPort: {{ $settings.cluster.port }}}
            {{- end }}
          # No probe depends on a pipeline: a restart repairs no target, and an update must not wait for one.
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: {{ $scheme }}}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/joined, port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.resources }}
          securityContext: {{ toJson $containerSecurity }}
          # `kubectl describe` then shows an error in the configuration.
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            - {name: tmp, mountPath: /tmp}
            {{- if $token }}
            - {name: token, mountPath: /run/millrace, readOnly: true}
            {{- end }}
            {{- if .Values.config }}
            - {name: config, mountPath: /etc/millrace, readOnly: true}
            {{- end }}
            {{- range $i, $secret := .Values.secrets }}
            - {name: secret-{{ $i }}, mountPath: {{ printf "/run/secrets/%s" $secret | quote }}, readOnly: true}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- with include "millrace.claim" . }}
        - {name: data, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- else }}
        - {name: data, emptyDir: {}}
        {{- end }}
        - {name: tmp, emptyDir: {}}
        {{- if $token.isGenerated }}
        - {name: token, secret: {secretName: {{ $token.name }}}}
        {{- else if $token }}
        - {name: token, secret: {secretName: {{ quote $token.name }}, items: [{key: {{ quote $token.key }}, path: token}]}}
        {{- end }}
        {{- if .Values.config }}
        - {name: config, configMap: {name: {{ $name }}}}
        {{- end }}
        {{- range $i, $secret := .Values.secrets }}
        - {name: secret-{{ $i }}, secret: {secretName: {{ quote $secret }}}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
