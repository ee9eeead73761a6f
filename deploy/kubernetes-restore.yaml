# A pod that mounts the volume of the first agent of kubernetes/store.yaml, to restore a backup.
# README.md in this folder has the steps.
apiVersion: v1
kind: Pod
metadata:
  name: hearsay-restore
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  containers:
    - name: restore
      image: hearsay:0.12.0
      command: [sleep, "3600"]
      resources:
        limits: { cpu: 100m, memory: 128Mi }
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: data, mountPath: /data }
  volumes:
    - name: data
      persistentVolumeClaim: { claimName: data-hearsay-store-0 }
