# Computes a sweep in eight parts: `kubectl apply -f kubernetes.yaml`. Afterwards, join the files of the
# volume with `hearsay sim merge part-*.jsonl`. `../deploy/Dockerfile` makes the image.
# It needs a ReadWriteMany claim named sweep-results, and the scenario:
#   kubectl create configmap sweep-scenarios --from-file=crash.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: hearsay-sweep
spec:
  completionMode: Indexed # Sets JOB_COMPLETION_INDEX, which --shard auto reads.
  completions: 8
  parallelism: 8
  template:
    spec:
      restartPolicy: OnFailure # With --resume, a restarted part goes on.
      securityContext: { fsGroup: 1000 } # Makes the volume writable.
      containers:
        - name: sweep
          image: example/hearsay
          command:
            - sh
            - -c
            - >-
              hearsay sim sweep /scenarios/crash.yaml --vary nodes=10,30,100 --vary loss=0,0.1
              --runs 100 --shard auto/8 --out /results/part-$JOB_COMPLETION_INDEX.jsonl --resume
          resources:
            requests: { cpu: '2', memory: 1Gi }
            limits: { cpu: '2', memory: 1Gi }
          volumeMounts:
            - { name: results, mountPath: /results }
            - { name: scenarios, mountPath: /scenarios }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: sweep-results }
        - name: scenarios
          configMap: { name: sweep-scenarios }
