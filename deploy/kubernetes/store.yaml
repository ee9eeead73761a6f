# Three agents with data folders, which keep shared values if you have no PostgreSQL. Apply it with gossip.yaml.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hearsay-store
spec:
  replicas: 3
  serviceName: hearsay-store
  podManagementPolicy: Parallel # an agent that cannot start must not hold up the others
  minReadySeconds: 5
  selector: { matchLabels: { app: hearsay-store } }
  template:
    metadata:
      labels: { app: hearsay-store, gossip: shop }
    spec:
      terminationGracePeriodSeconds: 15 # a goodbye takes 5 seconds at most
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001 # may write to the volume
        fsGroupChangePolicy: OnRootMismatch # keeps the data folder private after a restart
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: hearsay-store } }
      containers:
        - name: agent
          image: hearsay:0.12.0
          env:
            - { name: NODE_OPTIONS, value: "--max-old-space-size=160 --max-semi-space-size=4" }
            - { name: HEARSAY_LABEL, value: shop }
            - { name: HEARSAY_JOIN, value: "dns:gossip" } # all members, so new agents get the values of running ones
            - name: HEARSAY_KEY
              valueFrom: { secretKeyRef: { name: gossip, key: keys } }
            - name: HEARSAY_NAME # the data folder belongs to this name
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: HEARSAY_DATA_DIR, value: /data/hearsay }
            - { name: HEARSAY_HTTP_METRICS, value: "0.0.0.0:9464" } # only probes and metrics
          ports:
            - { name: gossip-udp, containerPort: 7946, protocol: UDP }
            - { name: gossip-tcp, containerPort: 7946, protocol: TCP }
            - { name: metrics, containerPort: 9464 }
          startupProbe:
            httpGet: { path: /v1/live, port: metrics }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 60
          readinessProbe:
            httpGet: { path: /v1/ready, port: metrics }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /v1/live, port: metrics }
            timeoutSeconds: 5
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { cpu: "1", memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp } # has the token of the HTTP API
      volumes:
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
---
# Applications join this name. It lists an agent once that has joined the cluster.
apiVersion: v1
kind: Service
metadata:
  name: hearsay-store
spec:
  clusterIP: None
  selector: { app: hearsay-store }
  ports:
    - { name: gossip-udp, port: 7946, protocol: UDP }
    - { name: gossip-tcp, port: 7946, protocol: TCP, appProtocol: tcp }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hearsay-store
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # or pods that never become ready would block a drain
  selector: { matchLabels: { app: hearsay-store } }
