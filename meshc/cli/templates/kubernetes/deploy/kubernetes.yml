# Create the Secret first, as README.md describes.
apiVersion: apps/v1
kind: Deployment
metadata: {name: "PROJECT_NAME"}
spec:
  # The store is in PostgreSQL, so the pods need neither stable names nor volumes.
  replicas: 3
  # A new pod is ready before an old one stops, so the keys of sharded services always have a host.
  # A build that cannot read their states never becomes ready, so its update stalls.
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: "PROJECT_NAME"}
  template:
    metadata:
      labels: {app: "PROJECT_NAME", mesh-cluster: "PROJECT_NAME"}
    spec:
      # 5 seconds for the preStop hook, and 50 for a shutdown that waits for a long workflow step.
      # Keep it above the hook plus MESH_SHUTDOWN_TIMEOUT_MS, which is 25 seconds by default.
      terminationGracePeriodSeconds: 55
      automountServiceAccountToken: false
      # Otherwise, a Service named mesh-cluster would set MESH_CLUSTER_PORT to a URL.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: "PROJECT_NAME"}
      containers:
        - name: server
          image: registry.example.com/PROJECT_NAME:0.1.0
          ports:
            - {name: http, containerPort: 8080}
            - {name: cluster, containerPort: 4370}
            - {name: admin, containerPort: 9464}
          env:
            - {name: MESH_ADMIN, value: "0.0.0.0:9464"}
            - {name: MESH_LOG_FORMAT, value: json}
            - {name: MESH_DISCOVERY_SEED, value: PROJECT_NAME-nodes}
            - {name: MESH_REVOKED_TOKENS_FILE, value: /etc/mesh/revoked-tokens}
            - name: MESH_NODE_HOST
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: MESH_CLUSTER_COOKIE
              valueFrom: {secretKeyRef: {name: "PROJECT_NAME", key: cookie}}
            # The URL of PostgreSQL. Only a program without entities and workflows runs without it.
            - name: MESH_STORE
              valueFrom: {secretKeyRef: {name: "PROJECT_NAME", key: store, optional: true}}
          # The application's own secrets. Each key of this Secret becomes an environment variable.
          envFrom:
            - secretRef: {name: PROJECT_NAME-env, optional: true}
          # If you set MESH_NODES, these probes cover all nodes of the pod.
          # Imports and top-level lets may block for 5 minutes before the liveness probe applies.
          startupProbe:
            httpGet: {path: /healthz, port: admin}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: admin}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            periodSeconds: 2
            timeoutSeconds: 3
          lifecycle:
            # Delay SIGTERM until Kubernetes has stopped routing requests to the pod.
            preStop: {exec: {command: [sleep, "5"]}}
          resources:
            requests: {cpu: 500m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/mesh}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: PROJECT_NAME-revoked-tokens}}
---
# The discovery seed. It also lists unready pods, because a node must join to become ready.
apiVersion: v1
kind: Service
metadata: {name: PROJECT_NAME-nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {mesh-cluster: "PROJECT_NAME"}
  ports: [{name: cluster, port: 4370}]
---
# The address for HTTP requests.
apiVersion: v1
kind: Service
metadata: {name: "PROJECT_NAME"}
spec:
  selector: {app: "PROJECT_NAME"}
  ports: [{name: http, port: 80, targetPort: http}]
---
# The address for Mesh clients, with only the ready pods: MESH_CONNECT=PROJECT_NAME-mesh:4370.
# It is separate from the HTTP Service, so that publishing that one does not expose the cluster.
apiVersion: v1
kind: Service
metadata: {name: PROJECT_NAME-mesh}
spec:
  selector: {app: "PROJECT_NAME"}
  ports: [{name: cluster, port: 4370, targetPort: cluster}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: "PROJECT_NAME"}
spec:
  maxUnavailable: 1
  # An unready pod, such as that of a refused build, must not block the draining of a machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: "PROJECT_NAME"}
---
# The kubelet needs up to two minutes to pass a change on to the nodes.
apiVersion: v1
kind: ConfigMap
metadata: {name: PROJECT_NAME-revoked-tokens}
data:
  revoked-tokens: |
    # The name of one revoked client token on each line.
