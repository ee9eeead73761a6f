# The service. It needs deploy/kubernetes/gossip.yaml and a PostgreSQL database. Replace the image with yours.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3
  selector: { matchLabels: { app: shop } }
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  template:
    metadata:
      labels: { app: shop, gossip: shop }
    spec:
      terminationGracePeriodSeconds: 30 # 5 for preStop, 10 for requests, 5 for leave(), 5 for a slow database
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: shop } }
      containers:
        - name: shop
          image: shop:1
          env:
            - { name: HOST, value: 0.0.0.0 }
            - { name: PORT, value: "3000" }
            - { name: METRICS_PORT, value: "9464" }
            - { name: HEARSAY_JOIN, value: "dns:gossip" }
            - name: DATABASE_URL # keeps shared values and finished jobs while all pods are down
              valueFrom: { secretKeyRef: { name: shop, key: database-url } }
            - name: HEARSAY_KEY
              valueFrom: { secretKeyRef: { name: gossip, key: keys } }
            - name: HEARSAY_TOKEN # for the dashboard
              valueFrom: { secretKeyRef: { name: gossip, key: token, optional: true } }
          ports:
            - { name: http, containerPort: 3000 }
            - { name: metrics, containerPort: 9464 }
            - { name: gossip-udp, containerPort: 7946, protocol: UDP }
            - { name: gossip-tcp, containerPort: 7946, protocol: TCP }
          startupProbe: # five minutes for a DNS cache, the shared values and a migration
            httpGet: { path: /livez, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe: # `readiness(node)` of hearsay/health
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 5
          livenessProbe: # `liveness(node)`
            httpGet: { path: /livez, port: http }
            timeoutSeconds: 5
          lifecycle:
            preStop: { sleep: { seconds: 5 } } # until the service sends no more requests here
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: "1", memory: 384Mi } # with room for `kubectl exec`
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp } # commands find the token of `serveAgent` here
      volumes:
        - name: tmp
          emptyDir: { sizeLimit: 256Mi } # without DATABASE_URL, it also has the data folder
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: { app: shop }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector: { matchLabels: { app: shop } }
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { port: http }
