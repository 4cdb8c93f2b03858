# Carries the results from the shards to the merge. Pods on several nodes write to it, so it needs a storage class with
# ReadWriteMany, such as NFS, EFS, Filestore, or Azure Files. On a cluster with one node, ReadWriteOnce is enough.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: idemproof-results
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: { storage: 5Gi }
