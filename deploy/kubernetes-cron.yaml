# A script that joins the cluster once a night. It needs kubernetes/gossip.yaml and your running service.
# Replace the image with yours. README.md in this folder has the script.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: shop-cron
spec:
  schedule: "0 4 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    metadata:
      labels: { app: shop-cron, gossip: shop } # a restore finds the Jobs by `gossip`
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3600 # a run that hangs would hold up all later ones
      template:
        metadata:
          # The network policy admits `gossip: shop`. With `app: shop`, the pod would receive HTTP requests.
          labels: { app: shop-cron, gossip: shop }
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 15 # leave() takes 5 seconds at most
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: cron
              image: shop:1
              command: [node, cron.mjs]
              env:
                - { name: HEARSAY_JOIN, value: "dns:gossip" }
                - name: HEARSAY_KEY
                  valueFrom: { secretKeyRef: { name: gossip, key: keys } }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                limits: { cpu: "1", memory: 256Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
