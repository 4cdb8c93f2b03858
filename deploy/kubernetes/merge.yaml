# Merges the results of one Job of shards. Its exit code is the verdict. run.sh starts it when the shards have ended.
apiVersion: batch/v1
kind: Job
metadata:
  name: idemproof-merge
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: idemproof
          image: idemproof
          command: [idemproof]
          args: [merge, /results/$(RUN_NAME)/shards, --report-dir, /results/$(RUN_NAME)/merged]
          env:
            # The uid of the Job of shards.
            - { name: RUN_NAME, value: set-by-run.sh }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: idemproof-results }
