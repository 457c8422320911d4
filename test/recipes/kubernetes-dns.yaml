# The example application as a Deployment whose pods find each other by DNS, without a referee.

# For the processes: its name has the addresses of all pods.
apiVersion: v1
kind: Service
metadata:
  name: web-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # Locks need the pods that start, fail or terminate too.
  selector: { app: web }
  ports:
    - { name: hearsay-udp, port: 7946, protocol: UDP }
    - { name: hearsay-tcp, port: 7946, protocol: TCP }
---
# For the users.
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: { app: web }
  ports:
    - { name: http, port: 80, targetPort: 3000 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      terminationGracePeriodSeconds: 20
      containers:
        - name: web
          image: example/web
          env:
            - name: HEARSAY_SECRET
              valueFrom:
                secretKeyRef: { name: web, key: HEARSAY_SECRET }
            - { name: HEARSAY_JOIN, value: web-peers }
            # Declares that list complete, and at most this old.
            - { name: HEARSAY_JOIN_STALE, value: 30s }
          # No liveness probe: a first start waits for its lock, and a restart begins the wait anew.
          readinessProbe:
            httpGet: { path: /, port: 3000 }
            periodSeconds: 2
          lifecycle:
            preStop:
              sleep: { seconds: 5 } # Until the Service sends no more requests.
