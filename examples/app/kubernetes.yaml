# The application as a Deployment. First create its image (Dockerfile) and its secret:
#   secret=$(hearsay keygen) &&
#     kubectl create secret generic web --from-literal=HEARSAY_SECRET="$secret"
#   kubectl apply -f kubernetes.yaml

apiVersion: v1
kind: ServiceAccount
metadata:
  name: web
---
# The pods create two Leases: one with their addresses, and one that decides who grants the locks.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: web
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [web-peers, web-peers-locks]
    verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: web
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: web }
subjects:
  - { kind: ServiceAccount, name: web }
---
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
      serviceAccountName: web
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: web
          image: example/web
          env:
            - name: HEARSAY_SECRET
              valueFrom:
                secretKeyRef: { name: web, key: HEARSAY_SECRET }
            - { name: HEARSAY_REFEREE, value: 'kubernetes:web-peers' }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          # No liveness probe: a first start waits for its lock, and a restart resets the wait.
          readinessProbe:
            httpGet: { path: /, port: 3000 }
            periodSeconds: 2
          lifecycle:
            preStop:
              sleep: { seconds: 5 } # Wait for the Service to stop sending requests.
