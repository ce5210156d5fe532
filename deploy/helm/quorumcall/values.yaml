# One release is one site. See docs/install/kubernetes.md.

# Site id. Default: the release name.
site: ""
# Required: HOST:PORT of the nodes of all sites, at most 16. A node without data finds the cluster through them.
peers: []
# Timing profile for round trips of up to 5 ms (city), 20 ms (metro) or 80 ms (wan). Used by bootstrap and restore.
profile: metro

image:
  # Required: where you pushed the output of deploy/container/build.
  repository: ""
  # Default: the chart's appVersion. Append @sha256:… to pin a digest.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

bootstrap:
  # Lets this site's first node create the cluster until this RFC 3339 time, at most 24 hours ahead. Set it at one site only.
  until: ""
  clusterName: Quorumcall

log:
  format: json
  filter: info,openraft=warn

clusterDomain: cluster.local
# Listen on [::], for IPv6 and dual-stack Kubernetes clusters.
ipv6: false

# An existing service account for the pods that name none of their own. Its token is not mounted.
serviceAccountName: default

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

node:
  # Run `quorumcall node remove` before you lower this number.
  replicas: 1
  # Secret with the key `token`. Default: RELEASE-join-token. The node waits for it.
  tokenSecret: ""
  # If set, node N advertises RELEASE-node-N.DOMAIN:7400 and gets a Service of its own, which that name must resolve to.
  # Otherwise nodes are reachable only inside this Kubernetes cluster.
  domain: ""
  service:
    type: LoadBalancer
    annotations: {}
    loadBalancerClass: ""
    loadBalancerSourceRanges: []
  # The volume also holds the node's backups.
  storage:
    size: 20Gi
    className: ""
  # With a size, each node holds call recordings on a second volume (docs/recordings.md). Kubernetes cannot add a volume
  # to a StatefulSet: for an existing release, first run `kubectl delete statefulset RELEASE-node --cascade=orphan`.
  recordings:
    size: ""
    className: ""
  disruptionBudget:
    # site: this release's nodes. namespace: the nodes of all releases in the namespace; the other releases then need `none`.
    scope: site
    # 0 blocks evictions.
    maxUnavailable: 1
  # An update restarts only the nodes with at least this number. With several replicas, lower it step by step.
  updatePartition: 0
  # Time after which a ready node counts as available. Depending on the Kubernetes version, rollouts ignore it.
  minReadySeconds: 10
  # Container environment variables. QUORUMCALL_NODE__SECTION__KEY overrides node.toml.
  env: []
  # A service account with a workload identity for the off-site backups' bucket.
  serviceAccountName: ""
  # Further volumes and mounts, as in a pod: for example, the off-site backups' directory. The restore job gets them too.
  extraVolumes: []
  extraVolumeMounts: []
  # No CPU limit: throttling delays heartbeats.
  resources:
    requests: {cpu: "2", memory: 1Gi}
  podAnnotations: {}
  podLabels: {}
  # affinity, nodeSelector, priorityClassName, tolerations and topologySpreadConstraints, as in a pod.
  scheduling: {}

# The web app and the HTTP API.
gateway:
  enabled: false
  # More than one only without `url`: an agent's session lives in one gateway, and the web app fails over to `otherUrls`.
  replicas: 1
  # Secret with the key `identity`. Default: RELEASE-gateway.
  identitySecret: ""
  # Public URL of this site's web app, and of the other sites'. Without `url`, only the HTTP API is served.
  url: ""
  otherUrls: []
  # Set at least one: a kubernetes.io/tls Secret, or the addresses (CIDR) of the proxies that terminate TLS.
  tlsSecret: ""
  trustedProxies: []
  service:
    type: ClusterIP
    annotations: {}
    loadBalancerClass: ""
    loadBalancerSourceRanges: []
  # Routes the host of `url`. Needs trustedProxies.
  ingress:
    enabled: false
    className: ""
    annotations: {}
    tlsSecret: ""
  # The chat widget's public server, behind the Service RELEASE-chat.
  chat:
    enabled: false
    queue: ""
    # The web sites that embed the widget, and the other sites' chat URLs.
    origins: []
    otherUrls: []
    # Set at least one, as for the gateway.
    tlsSecret: ""
    trustedProxies: []
    service:
      type: ClusterIP
      annotations: {}
      loadBalancerClass: ""
      loadBalancerSourceRanges: []
  # QUORUMCALL_GATEWAY__SECTION__KEY sets any key of gateway.toml.
  env: []
  # Further Secrets, each mounted at /etc/quorumcall/extra/NAME.
  extraSecrets: []
  resources:
    requests: {cpu: 250m, memory: 256Mi}
  podAnnotations: {}
  podLabels: {}
  scheduling: {}

# CronJobs for backups and restore checks on your own schedule, in addition to the nodes' automatic ones.
backup:
  enabled: false
  # s3://BUCKET/PREFIX
  url: ""
  # Secret with the keys `identity` and `passphrase`. Without a workload identity, it also needs AWS_ACCESS_KEY_ID and
  # AWS_SECRET_ACCESS_KEY. Default: RELEASE-backup.
  secret: ""
  serviceAccountName: ""
  region: us-east-1
  # URL of S3-compatible storage. Default: Amazon S3.
  endpoint: ""
  # Number of backups to retain.
  keep: 14
  # Upload only the records and audio that the bucket lacks. Needs feature level 6.
  incremental: false
  # Further options of `quorumcall snapshot save`.
  args: []
  # In UTC.
  schedule: 0 1 * * *
  checkSchedule: 0 3 * * 0
  env: []
  # The restore check needs a node's memory, and ephemeral storage for a backup and its restored copy.
  resources:
    requests: {cpu: 250m, memory: 1Gi}
  podAnnotations: {}
  podLabels: {}
  scheduling: {}

# Daily Parquet partitions of the whole cluster's contacts.
export:
  enabled: false
  # s3://BUCKET/PREFIX
  url: ""
  # Secret with the key `identity`. Without a workload identity, it also needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  # Default: RELEASE-export.
  secret: ""
  serviceAccountName: ""
  region: us-east-1
  # URL of S3-compatible storage. Default: Amazon S3.
  endpoint: ""
  # Further options of `quorumcall report export`.
  args: []
  schedule: 30 4 * * *
  # The zone of the schedule. A day is exported at the first run after the centre's midnight.
  timeZone: Etc/UTC
  env: []
  resources:
    requests: {cpu: 250m, memory: 256Mi}
  podAnnotations: {}
  podLabels: {}
  scheduling: {}

restore:
  # Stops this site's nodes, and restores into the first node's empty volume from this s3:// URL, or from this path in
  # `node.extraVolumeMounts`. Uses the nodes' service account, and `secret`, `region`, `endpoint`, `env` and `resources` of `backup`.
  # The Secret's `passphrase` is the recovery key, or the passphrase of a CronJob's backup.
  url: ""
  # Further options of `quorumcall snapshot restore`, such as --erased=/dev/null.
  args: []
