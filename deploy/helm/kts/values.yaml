# docs/guides/deploy/kubernetes.md explains how to install and operate the chart.

image:
  # Required. Build the image with `npm run build:image`, and push it to a registry that the cluster can reach.
  repository: ''
  # Defaults to the chart's appVersion.
  tag: ''
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of nodes. Every node is a broker.
replicas: 3
# The first nodes are also controllers. This number cannot be changed after the installation.
controllers: 3
# Defaults to an id that is derived from the namespace and the release name. It cannot be changed later.
clusterId: ''
clusterDomain: cluster.local

# Broker keys, such as `log.retention.hours: 72`. They override the chart's own, and are stored in a ConfigMap, so do not
# put passwords here. Keys that other values determine, such as `listeners` and `ssl.client.auth`, are rejected.
config: {}
# Further environment variables of the nodes, as in a container's `env`.
env: []

ports:
  client: 9092
  controller: 9093
  internal: 9094

tls:
  # A Secret with tls.crt, tls.key (PKCS #8) and ca.crt. Setting it enables TLS on every listener.
  secretName: ''
  # Whether clients need a certificate: none, requested or required.
  clientAuth: none

sasl:
  # A Secret with one password for each of `node`, `admin` and the users below. Setting it enables SASL and ACLs.
  secretName: ''
  # Further PLAIN users. They have no permissions until `admin` adds ACLs.
  users: []

kerberos:
  # A Secret with krb5.conf, and with kafka.keytab, which has the keys of all pods. Setting it lets clients authenticate
  # with Kerberos too. It needs sasl.secretName.
  secretName: ''

metrics:
  # Serves Prometheus metrics on each pod, without authentication.
  enabled: true
  port: 9308

dashboard:
  enabled: false
  # Required for the dashboard. A Secret whose key `admin-password` is the first password of the account `admin`.
  secretName: ''
  # Required if tls.clientAuth is not none. A Secret with the dashboard's client certificate: tls.crt, tls.key and ca.crt.
  tlsSecretName: ''
  # Further arguments of `kts ui`, such as --read-only or --public-url=https://kafka.example.com.
  args: []
  port: 8048
  storageSize: 1Gi
  resources:
    requests: { cpu: 50m, memory: 128Mi }

storage:
  size: 20Gi
  # Defaults to the cluster's default class.
  className: ''

tieredStorage:
  # s3://BUCKET/PREFIX. Setting it lets topics with remote.storage.enable=true keep their old records in that bucket.
  url: ''
  # The URL of an S3-compatible service. Defaults to AWS.
  endpoint: ''
  region: ''
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Leave it empty to use the role of the service account.
  secretName: ''

# The nodes get their own service account if tieredStorage.url or an annotation is set.
serviceAccount:
  # For example, `eks.amazonaws.com/role-arn: arn:aws:iam::ACCOUNT:role/ROLE` (IRSA).
  annotations: {}

# A memory limit also limits the page cache, from which consumers are served.
resources:
  requests: { cpu: 500m, memory: 512Mi }

# How long a starting node may take to recover its logs and catch up, before Kubernetes restarts it.
startupTimeoutSeconds: 21600
# How long a deleted pod keeps running while stopping it would cost the quorum, or take a partition below its minimum ISR.
safeStopTimeoutSeconds: 480
# The time for the shutdown itself. Kubernetes kills a pod after the sum of the two. Keep the sum at 600 or less if
# an autoscaler removes machines, because by default it waits no longer.
terminationGracePeriodSeconds: 120
# Allows `helm upgrade` while a pod is not ready, for example to repair that pod.
upgradeWhileNodesAreDown: false

# On OpenShift, which assigns the ids itself, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

podAnnotations: {}
nodeSelector: {}
tolerations: []
# Replaces the default, which prefers a different machine for each node.
affinity: {}
topologySpreadConstraints: []
