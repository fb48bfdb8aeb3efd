apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration

# By default the kubelet changes the host's kernel settings, and creates a directory in /usr.
protectKernelDefaults: true
volumePluginDir: /var/lib/volume-plugins
oomScoreAdj: 0

cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false

clusterDomain: cluster.local
clusterDNS: ["@NODE_IP@"]
resolvConf: ""

# How full the host's disk is must cost no pod, and no image, which could not be pulled again.
localStorageCapacityIsolation: false
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}

# This is safe only because nothing outside the node can reach the kubelet.
authentication:
  anonymous: {enabled: true}
  webhook: {enabled: false}
authorization: {mode: AlwaysAllow}
