# Lets a Prometheus in the same namespace find and scrape all members, with prometheus.yaml.
apiVersion: v1
kind: Service
metadata:
  name: shop-pods
spec:
  clusterIP: None # the name has the address of each pod
  publishNotReadyAddresses: true # a member that is not ready keeps histories too
  selector: { app: shop }
---
apiVersion: v1
kind: Service
metadata:
  name: hearsay-agents
spec:
  clusterIP: None # the name has the address of each pod
  publishNotReadyAddresses: true # a member that is not ready keeps histories too
  selector: { app: hearsay }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: hearsay-metrics
spec:
  podSelector: { matchLabels: { gossip: shop } }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: { matchLabels: { app.kubernetes.io/name: prometheus } } # a label of your Prometheus
      ports:
        - { port: metrics }
