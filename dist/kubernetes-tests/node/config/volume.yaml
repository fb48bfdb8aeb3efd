---
# Unlike a hostPath, a local volume honours fsGroup. It serves one claim only, and its capacity is nominal.
apiVersion: v1
kind: PersistentVolume
metadata: {name: "@NAME@"}
spec:
  storageClassName: local
  capacity: {storage: 1Ti}
  accessModes: [ReadWriteOnce]
  local: {path: "/var/lib/volumes/@NAME@"}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node]}]
