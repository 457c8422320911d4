# Three daemons that find each other by DNS. First create their key and the image (Dockerfile):
#   secret=$(hearsay keygen) &&
#     kubectl create secret generic hearsay --from-literal=cluster.key="$secret"
#   kubectl apply -f kubernetes.yaml
#   kubectl exec hearsay-0 -- hearsay members
apiVersion: v1
kind: ConfigMap
metadata:
  name: hearsay
data:
  agent.yaml: |
    seeds: [hearsay] # The service below.
    retry: true
    secretFile: cluster.key
---
apiVersion: v1
kind: Service
metadata:
  name: hearsay
  labels: { app: hearsay }
spec:
  clusterIP: None # The name leads to the addresses of all pods.
  publishNotReadyAddresses: true # A pod is ready only after it has found another one.
  selector: { app: hearsay }
  ports:
    - { name: gossip-udp, port: 7946, protocol: UDP }
    - { name: gossip-tcp, port: 7946, protocol: TCP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hearsay
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: hearsay }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hearsay
  labels: { app: hearsay }
spec:
  replicas: 3
  serviceName: hearsay
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: hearsay }
  template:
    metadata:
      labels: { app: hearsay }
    spec:
      enableServiceLinks: false # Its variables would look like options.
      terminationGracePeriodSeconds: 15 # The daemon leaves the cluster within 7 s.
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000 # Makes the volume writable. OpenShift sets its own: leave this out there.
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: hearsay }
      containers:
        - name: agent
          image: example/hearsay
          args: [agent, --config, /etc/hearsay/agent.yaml]
          ports:
            - { name: gossip-udp, containerPort: 7946, protocol: UDP }
            - { name: gossip-tcp, containerPort: 7946, protocol: TCP }
          # Commands, because the HTTP API listens only inside the pod.
          livenessProbe:
            exec:
              command: [wget, -q, -Y, 'off', -O, /dev/null, 'http://127.0.0.1:8080/v1/health/live']
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            exec:
              command: [wget, -q, -Y, 'off', -O, /dev/null, 'http://127.0.0.1:8080/v1/health/ready']
            periodSeconds: 5
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: cache, mountPath: /cache }
            - { name: config, mountPath: /etc/hearsay }
      volumes:
        - { name: cache, emptyDir: {} } # Compiled code, and the generated HTTP token.
        - name: config
          projected:
            sources:
              - configMap: { name: hearsay }
              - secret: { name: hearsay }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 1Gi }
