# Three agents that hold shared values only in memory. store.yaml has agents with data folders.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: hearsay
spec:
  replicas: 3
  selector: { matchLabels: { app: hearsay } }
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  template:
    metadata:
      labels: { app: hearsay, gossip: shop }
    spec:
      terminationGracePeriodSeconds: 15 # a goodbye takes 5 seconds at most
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001 # may read the key
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: hearsay } }
      containers:
        - name: agent
          image: hearsay:0.12.0
          env:
            - { name: NODE_OPTIONS, value: "--max-old-space-size=160 --max-semi-space-size=4" }
            - { name: HEARSAY_LABEL, value: shop }
            - { name: HEARSAY_JOIN, value: "dns:gossip" }
            - { name: HEARSAY_DURABILITY, value: none } # /tmp is too small for a data folder
            - { name: HEARSAY_KEYRING_FILE, value: /run/secrets/gossip/keys }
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
            - { name: keys, mountPath: /run/secrets/gossip, readOnly: true }
            - { name: tmp, mountPath: /tmp } # has the token of the HTTP API
      volumes:
        - name: keys
          secret: { secretName: gossip, defaultMode: 0440 }
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 1Mi }
