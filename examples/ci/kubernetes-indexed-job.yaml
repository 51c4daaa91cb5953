# Sixteen pods, one per shard (JOB_COMPLETION_INDEX). There is no coordinator: each pod writes its blob to the volume, and a
# restarted pod resumes where it stopped. Every job has a unique name, which is its seed and its directory:
#
#     kubectl create -f kubernetes-indexed-job.yaml
#
# When all pods have finished, with the job's name in $JOB_NAME and the volume at /campaigns:
#
#     npx splitbrain merge /campaigns/$JOB_NAME/campaigns/* --out /campaigns/all/campaigns/$JOB_NAME --store /campaigns/all
#
# The report compares the run with earlier ones that were merged into /campaigns/all.
apiVersion: batch/v1
kind: Job
metadata:
  generateName: splitbrain-nightly-
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  # Exit codes 0, 1 and 2 are verdicts, so only crashes are retried.
  backoffLimit: 4
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          # An image whose working directory contains the built project.
          image: registry.example/your-project:latest
          command: ['sh', '-c']
          args:
            - >-
              npx splitbrain torture --seed $JOB_NAME --shards 16 --budget 30m --workers 2
              --shrink-budget 0 --store /campaigns/$JOB_NAME || [ $? -le 2 ]
          env:
            - name: JOB_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/job-name']
          resources:
            requests:
              cpu: '2'
              memory: 3Gi
          volumeMounts:
            - name: campaigns
              mountPath: /campaigns
      volumes:
        - name: campaigns
          persistentVolumeClaim:
            claimName: splitbrain-campaigns
