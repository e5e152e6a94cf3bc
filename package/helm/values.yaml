# docs/guides/kubernetes.md has the steps.

image:
  repository: millrace
  tag: ""                 # default: the version of the chart
  digest: ""              # sha256:…, in place of the tag
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The objects are called RELEASE-millrace. These replace the whole name, or its second part.
# A new name gives an existing release a new token and an EMPTY volume: set persistence.existingClaim to the old claim.
fullnameOverride: ""
nameOverride: ""

# 1, or 3 for failover. 0 stops all pipelines, and keeps the volume and the token.
instances: 1

# The text of millrace.yaml: --set-file config=millrace.yaml. The chart completes `http` and `cluster`.
# It is text because Helm would sort the keys of a mapping, round large numbers, and read NO as false.
# Without it, `env` and `envFrom` define the pipeline.
config: ""

# Names of your Secrets. Each key is the file /run/secrets/NAME/KEY.
secrets: []

# The token for commands and for the page's buttons. The chart generates one, unless you give it here, as http.token in
# config, or as HTTP_TOKEN in env. Give it if you deploy with `helm template`, as Argo CD does.
token:
  existingSecret: ""      # the name of your Secret
  key: token              # the key in that Secret

# As in a container. JAVA_OPTS gives options to Java.
env: []
envFrom: []

# Further options of `millrace run`. Do not add --overwrite: it would consent to deleting rows at every restart.
extraArgs: []

# The heap grows to half of the limit. The other half is for the rest of the JVM, and for a command such as `check`.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 1Gi}

# A volume for /var/lib/millrace, the folder of relative paths. `helm uninstall` keeps it.
persistence:
  enabled: auto           # auto: if a target or a checkpoint is a local file
  size: 10Gi
  storageClass: ""
  existingClaim: ""

# Anyone who reaches the Service can read the page and the metrics.
service:
  type: ""                # default: ClusterIP
  port: 3000
  annotations: {}
  labels: {}
  # Also, as in a Service: nodePort, clusterIP, externalTrafficPolicy, loadBalancerClass and loadBalancerSourceRanges.

# With three instances: only they reach the port of the elections.
networkPolicy:
  enabled: true
  httpFrom: []            # peers that may reach the page and the metrics; default: all

monitoring:
  podMonitor: false       # for the Prometheus Operator
  rules: false            # likewise. Rules and dashboard cover all releases: enable them in one
  dashboard: false        # a ConfigMap for Grafana's sidecar
  labels: {}              # by which your Prometheus selects these objects
  endpoint: {}            # further keys for the PodMonitor's endpoint, such as interval and tlsConfig

# At least 15 s more than limits.stop_within.
terminationGracePeriodSeconds: 30

# If the platform assigns ids, set these three to null.
podSecurityContext:
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999

serviceAccountName: ""    # without one, pods get no token of Kubernetes
priorityClassName: ""
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}              # default: prefer a different node for each instance
topologySpreadConstraints: []   # without a labelSelector, a constraint counts the pods of this release
initContainers: []        # without a securityContext, a container gets that of Millrace, with a read-only root
extraVolumes: []
extraVolumeMounts: []
