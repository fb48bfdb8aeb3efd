# docs/guide/kubernetes.md in Regent's manual explains how to use this chart.

image:
  # No image is published. Build it, and push it to your registry.
  repository: regent
  # By default the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The prefix of all names; by default RELEASE-regent, or RELEASE if that contains "regent".
fullnameOverride: ""
clusterDomain: cluster.local

# Keys of server.properties, such as "log.retention.hours: 72". From three brokers on, the chart's defaults are three
# replicas and min.insync.replicas=2.
config: {}
# A Secret with further keys of server.properties, one in each entry. Passwords belong here.
existingConfigSecret: ""

# Runs preferred controllers for an existing Kafka cluster, in place of brokers. They take the values under "broker",
# but have no volumes. "config" needs the brokers' default.replication.factor and delete.topic.enable, and
# their authorizer and policies if they have any.
controllersOnly: false

# The first is for clients, and the last for the other nodes. Each may have a "protocol", such as SASL_SSL, which
# otherwise follows from "tls" and "sasl".
listeners:
  - {name: CLIENT, port: 9092}
  - {name: INTERNAL, port: 9094}

# A listener for clients outside Kubernetes, with a Service for each broker. {id} stands for the broker's id.
external:
  enabled: false
  name: EXTERNAL
  # NodePort or LoadBalancer.
  type: NodePort
  # The advertised host, such as kafka-{id}.example.org. With NodePort, the default is the address of the pod's node.
  host: ""
  port: 9095
  # The other brokers get the following ports.
  firstNodePort: 30092
  annotations: {}
  # The networks that the load balancers admit, such as 192.0.2.0/24; by default all.
  loadBalancerSourceRanges: []

tls:
  # A Secret with tls.crt, tls.key and ca.crt in PEM, for the listeners and the chart's ZooKeeper. The certificate must
  # be valid for *.NAMESPACE.svc.cluster.local and the external hosts.
  existingSecret: ""

sasl:
  # A Secret whose entries are users of PLAIN, with their passwords. "regent user add" adds users of SCRAM.
  existingSecret: ""
  # The entry with which nodes and /chart/regent log in.
  user: admin

racks:
  # Takes broker.rack from a label of the pod's node. This creates a ClusterRole that may read nodes.
  enabled: false
  nodeLabel: topology.kubernetes.io/zone

metrics:
  # Serves metrics and the live page on port 9600, and annotates the pods for Prometheus. They need no login unless
  # existingConfigSecret has regent.admin.users. With an authorizer and no such users, there is no live page, and the
  # metrics lack the series of single topics, groups and clients.
  enabled: false
  # For the Prometheus Operator.
  podMonitor:
    enabled: false
    labels: {}
    # A Secret with the entries username and password, for a user of regent.admin.users.
    existingSecret: ""

broker:
  replicas: 3
  # The id of pod 0. The other pods get the following ids.
  firstId: 0
  # For a restore: pods that start while this is true have their volumes, but run no broker. Running brokers continue.
  paused: false
  # The guide has the steps to grow a volume.
  persistence: {size: 20Gi, storageClass: ""}
  # The heap may grow to 1 GB, unless REGENT_HEAP_OPTS in extraEnv changes that.
  resources:
    requests: {cpu: 250m, memory: 1536Mi}
  # Replaces the default, which prefers a separate node for each pod.
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

zookeeper:
  # An existing ensemble, such as zk1:2181,zk2:2181/kafka. The chart then runs none, and ignores the values below.
  # Put the keys for its TLS and login into config and existingConfigSecret.
  connect: ""
  replicas: 3
  # A Secret whose entry "zookeeper" is the password of the ensemble; by default sasl.existingSecret.
  existingSecret: ""
  # Admits only the pods of this release.
  networkPolicy: true
  # Keys of ZooKeeper's file, such as "syncLimit: 50" for slow volumes.
  config: {}
  persistence: {size: 8Gi, storageClass: ""}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
  affinity: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# The account of the brokers and of ZooKeeper.
serviceAccount:
  # With false, the account must exist, and the hook uses it too.
  create: true
  # By default the prefix of all names, or "default" if the chart creates none.
  name: ""
  annotations: {}

# The Job that refuses a harmful upgrade or rollback. It takes nodeSelector, tolerations, priorityClassName and the
# extra variables and volumes from "broker".
hook:
  enabled: true
  # Use these to keep a sidecar out, with which the Job would never end.
  podLabels: {}
  podAnnotations: {}

# Any user works. This one also owns the volumes of Bitnami's chart. Where the platform assigns the ids, as OpenShift
# does, set runAsUser, runAsGroup and fsGroup to null. An empty map keeps them, since Helm merges it with this one.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1001
  runAsGroup: 1001
  fsGroup: 1001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
