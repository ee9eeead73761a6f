# The container that holds the network of a pod.
FROM node:26-slim
ENTRYPOINT ["sleep", "infinity"]
