# One run in four shards. run.sh starts this Job and merges its results. See docs/guides/shards.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: idemproof-shards
spec:
  completionMode: Indexed
  # Change these two and SHARDS together.
  completions: 4
  parallelism: 4
  activeDeadlineSeconds: 7200
  ttlSecondsAfterFinished: 86400
  # By default, a Job retries a failed shard until it passes. Here, only a killed shard is started again.
  backoffLimitPerIndex: 1
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget }]
      # A verdict is final, and the other shards continue.
      - action: FailIndex
        onExitCodes: { containerName: idemproof, operator: In, values: [1, 3, 4, 5] }
      # A mistake in the command or the target file affects every shard.
      - action: FailJob
        onExitCodes: { containerName: idemproof, operator: In, values: [2] }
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
          # Your image: `FROM idemproof`, with your service and its target.yaml in /work.
          image: idemproof
          # The command: run, explore, or fuzz, with its options.
          args: [run, target.yaml]
          command:
            - sh
            - -c
            # JOB_COMPLETION_INDEX counts from 0. Each pod has its own folder, so a retry replaces nothing.
            - >-
              exec idemproof "$@" --shard "$((JOB_COMPLETION_INDEX + 1))/$SHARDS" --run-name "$RUN_NAME"
              --report-dir "/results/$RUN_NAME/shards/$POD_NAME"
            - idemproof
          env:
            - { name: SHARDS, value: "4" }
            - name: RUN_NAME
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" } }
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          # No CPU limit: throttling stalls the service, which can make a run inconclusive.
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
