# KEDA (https://keda.sh) runs one pod of deploy/workers.yml for every 20 queued steps.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: shop-workers}
spec:
  scaleTargetRef: {name: shop-workers}
  minReplicaCount: 1
  maxReplicaCount: 3
  triggers:
    - type: prometheus
      metadata:
        serverAddress: http://prometheus.monitoring:9090
        query: sum(mesh_workflow_queue_depth{job="mesh", kind="role", queue="worker"}) or vector(0)
        threshold: "20"
