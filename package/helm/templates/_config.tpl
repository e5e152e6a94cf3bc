{{/* The user's file, without a byte-order mark and with Unix line ends. */}}
{{- define "millrace.userFile" -}}
{{ .Values.config | trimPrefix "\ufeff" | replace "\r\n" "\n" }}
{{ end }}

{{/* The sections `http` and `cluster`: the user's keys, completed for a pod. */}}
{{- define "millrace.settings" -}}
{{- $file := include "millrace.userFile" . | fromYaml }}
{{- if $file.Error }}
  {{- fail (printf "config is not the text of a YAML file (%s): use --set-file config=millrace.yaml" $file.Error) }}
{{- else if not (or .Values.config .Values.env .Values.envFrom) }}
  {{- fail "Millrace has no pipeline: add --set-file config=millrace.yaml" }}
{{- end }}
{{- $http := merge (default dict $file.http) (dict "host" "0.0.0.0" "port" 3000) }}
{{- if has $http.host (list "127.0.0.1" "localhost" "::1") }}
  {{- fail (printf "Kubernetes cannot reach http.host %s: remove this key from config" $http.host) }}
{{- end }}
{{- $cluster := merge (default dict $file.cluster) (dict "size" (max 1 .Values.instances)) }}
{{- /* With no instances, the file stays valid and may keep its size for the next start. */}}
{{- if and (int .Values.instances) (ne (int $cluster.size) (int .Values.instances)) }}
  {{- fail (printf "cluster.size is %v, but instances is %v: remove cluster.size from config, and set instances" $cluster.size .Values.instances) }}
{{- end }}
{{- if gt (int $cluster.size) 1 }}
  {{- /* A deleted pod never returns, so its successor need not wait long for it. */}}
  {{- $name := printf "%s_%s" .Release.Namespace .Release.Name }}
  {{- $cluster = merge $cluster (dict "name" $name "address" "${POD_IP}" "port" 3001 "replace_after" "5s") }}
{{- end }}
{{- $settings := dict "http" $http "cluster" $cluster }}
{{- range $section, $keys := $settings }}
  {{- if and $keys.port (not (int $keys.port)) }}
    {{- fail (printf "the chart must know %s.port, but it is %v: write a number, or remove this key from config" $section $keys.port) }}
  {{- end }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{/* The user's file with those two sections replaced. The pipelines stay as they were typed. */}}
{{- define "millrace.file" -}}
{{- $text := include "millrace.userFile" . }}
{{- $settings := include "millrace.settings" . }}
{{- $others := regexReplaceAll `(?m)^["']?(http|cluster)["']? *:.*\n(([ #}].*)?\n)*` $text "" }}
{{- $completed := printf "%s%s\n" $others $settings }}
{{- if not (deepEqual (fromYaml $completed) (mergeOverwrite (fromYaml $text) (fromYaml $settings))) }}
  {{- fail "the chart cannot add http and cluster to config: write one YAML document whose top-level keys each begin a line" }}
{{- end }}
{{- $completed }}
{{- end }}

{{/* The variables that the chart sets, without those of the user's `env`. */}}
{{- define "millrace.variables" -}}
{{- $settings := include "millrace.settings" . | fromYaml }}
{{- $variables := dict }}
{{- if include "millrace.tokenSecret" . }}
  {{- $_ := set $variables "HTTP_TOKEN_FILE" "/run/millrace/token" }}
{{- end }}
{{- if not .Values.config }}
  {{- $_ := set $variables "HTTP_PORT" $settings.http.port }}
  {{- $names := dict "size" "RAFT_CLUSTER_SIZE" "name" "RAFT_CLUSTER_NAME" "address" "RAFT_ADDRESS" "port" "RAFT_PORT" "replace_after" "RAFT_REPLACE_AFTER" }}
  {{- range $key, $value := $settings.cluster }}
    {{- $_ := set $variables (get $names $key) (toString $value | replace "${POD_IP}" "$(POD_IP)") }}
  {{- end }}
{{- end }}
{{- range .Values.env }}
  {{- if and (not $.Values.config) (has .name (list "HTTP_PORT" "HTTP_TLS_CERTIFICATE" "RAFT_PORT" "RAFT_CLUSTER_SIZE")) }}
    {{- fail (printf "the chart must know %s: remove it from env. Use instances for the size of the cluster, and config for ports and HTTPS" .name) }}
  {{- end }}
  {{- $_ := unset $variables .name }}
{{- end }}
{{- toYaml $variables }}
{{- end }}

{{/* The claim for /var/lib/millrace; empty if the pods keep nothing there. */}}
{{- define "millrace.claim" -}}
{{- $hasFiles := false }}
{{- range (include "millrace.userFile" . | fromYaml).pipelines }}
  {{- $sink := default dict .sink }}
  {{- $type := toString $sink.type | lower }}
  {{- $catalog := default dict $sink.catalog }}
  {{- $hasLocalCatalog := or (not $catalog.uri) (hasPrefix "jdbc:sqlite:" (toString $catalog.uri)) }}
  {{- /* For a REST catalog, a bare name is not a folder. */}}
  {{- $folder := eq (toString $catalog.type | lower) "rest" | ternary `^(\.|/|file:)` `^(file:|[^:$]+$)` }}
  {{- $hasLocalWarehouse := regexMatch $folder (toString $sink.warehouse) }}
  {{- $hasLocalCheckpoint := regexMatch `(?i)"file(:|":)` (toJson .checkpoint) }}
  {{- if or (eq $type "sqlite") (and (eq $type "iceberg") (ne (toString $catalog.type | lower) "glue") (or $hasLocalCatalog $hasLocalWarehouse)) $hasLocalCheckpoint }}
    {{- $hasFiles = true }}
  {{- end }}
{{- end }}
{{- $wanted := toString .Values.persistence.enabled }}
{{- if or (eq $wanted "true") (and (eq $wanted "auto") (or $hasFiles .Values.persistence.existingClaim)) }}
  {{- if gt (int .Values.instances) 1 }}
    {{- fail "three instances cannot share the volume for local files, such as SQLite's: set instances=1" }}
  {{- end }}
  {{- .Values.persistence.existingClaim | default (include "millrace.name" .) }}
{{- end }}
{{- end }}
