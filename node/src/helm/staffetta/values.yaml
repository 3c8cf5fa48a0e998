# docs/start/kubernetes.md explains how to install and operate the chart.

image:
  # Where you have pushed the image. Required.
  repository: ""
  # Empty: the chart's appVersion.
  tag: ""
  pullSecrets: []

# The public name of the load balancer, such as mail.example.com. Required.
hostName: ""

# At least 3. Before you lower it, remove the last nodes with 'staffetta node remove'.
replicas: 3

# OnDelete: a pod takes a change when it is replaced, which the script rolling-update does safely.
# RollingUpdate: Kubernetes replaces the pods. Without its feature gate MaxUnavailableStatefulSet, it may stop one while
# another is down.
updateStrategy: OnDelete

zones:
  # Spreads pods, and each partition's replicas, over zones. Needs Kubernetes 1.35, which copies the label from a node to
  # its pods, or a controller that does so.
  enabled: true
  label: topology.kubernetes.io/zone

# Kubernetes does not allow changes to these after the installation; enlarge the claims themselves instead.
storage:
  size: 100Gi
  # Empty: the default class.
  className: ""
  # A second, cheaper disk for message bodies. Empty size: none.
  bodies:
    size: ""
    className: ""

service:
  # LoadBalancer or NodePort.
  type: LoadBalancer
  annotations: {}
  # The networks from which PROXY protocol headers reach the pods, such as ["10.0.0.0/24"]: the load balancer's, and with
  # the policy Cluster those of the Kubernetes nodes.
  proxies: []
  # Local keeps the clients' addresses, which SPF, blocklists and login limits need. Cluster replaces them, so use it only
  # with proxies.
  externalTrafficPolicy: Local

# How long a pod goes on serving before it stops. The load balancer's health check must notice within this time.
preStopSeconds: 35

# A Secret of type kubernetes.io/tls with the certificate for hostName. Renewals need no restart. Empty: self-signed
# certificates, unless 'settings' turns ACME on.
tlsSecret: ""

# A Secret with the keys cluster-key, admin-token and metrics-token. Empty: the chart generates one, and keeps it through
# upgrades and uninstallation. Tools that run 'helm template', such as Argo CD, need it set.
existingSecret: ""

# A Secret with the key master-key, for encryption at rest. A new cluster is then encrypted from the start; an existing one
# after 'staffetta encryption enable'. The chart never generates it, because you must keep a copy elsewhere.
masterKeySecret: ""

networkPolicy:
  # Lets only the nodes reach each other's internal ports.
  enabled: true
  # Further peers that may reach the admin API and /metrics, such as
  # [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}].
  adminFrom: []

# Empty: follows resources.limits.memory. Without that limit it would follow the whole Kubernetes node, hence this default.
heap: 2g
resources:
  requests:
    cpu: "2"
    memory: 4Gi

# Further settings in HOCON, such as 'staffetta.admin.https = true'. Run rolling-update after a change.
settings: ""

# For an installation from a backup: a pod without data first runs 'staffetta restore' with these arguments, such as
# '/backup/mail --key-file /backup-key/key --plan /backup/plan.json'. Clear it once all pods are ready.
restoreArguments: ""

clusterDomain: cluster.local
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
nodeSelector: {}
podAnnotations: {}
tolerations: []
