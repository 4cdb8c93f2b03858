# One load from four pods against one service. run.sh starts this Job and merges its results.
# See docs/guides/shards.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: idemproof-load
spec:
  completionMode: Indexed
  # Change these two and SHARDS together. They must be equal, so that all shards run at the same time.
  completions: 4
  parallelism: 4
  activeDeadlineSeconds: 7200
  ttlSecondsAfterFinished: 86400
  # A shard that starts again would be too late, so none is retried. The others continue.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      # Then process 1 collects the processes that Idemproof kills, as with `docker run --init`.
      shareProcessNamespace: true
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: idemproof
          # Your image: `FROM idemproof`, with a target.yaml in /work whose `urls` name the service.
          image: idemproof
          # The rate is that of all shards together.
          args: [load, target.yaml, --rate, "2000", --duration, 5m, --allow-host, my-service]
          command:
            - sh
            - -c
            # JOB_COMPLETION_INDEX counts from 0.
            - >-
              exec idemproof "$@" --shard "$((JOB_COMPLETION_INDEX + 1))/$SHARDS" --run-name "$RUN_NAME"
              --start-at "$START_AT" --report-dir "/results/$RUN_NAME/shards/$POD_NAME"
            - idemproof
          env:
            - { name: SHARDS, value: "4" }
            # All pods must be running at this time.
            - { name: START_AT, value: set-by-run.sh }
            - name: RUN_NAME
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          # No CPU limit: a throttled generator falls behind, which makes the load inconclusive.
          resources:
            requests: { cpu: "2", memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: idemproof-results }
