# The defaults of chart 1.2, which `helm upgrade --reuse-values` keeps.
image:
  repository: millrace
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
instances: 1
config: ""
secrets: []
env: []
envFrom: []
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 1Gi}
persistence:
  enabled: auto
  size: 10Gi
  storageClass: ""
  existingClaim: ""
networkPolicy:
  enabled: true
  httpFrom: []
monitoring:
  podMonitor: false
  rules: false
  dashboard: false
  labels: {}
  endpoint: {}
terminationGracePeriodSeconds: 30
podSecurityContext:
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
extraVolumes: []
extraVolumeMounts: []
