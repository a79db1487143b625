"""The autoscaling example of samples/prometheus, with a stand-in for KEDA.

Prometheus and the Horizontal Pod Autoscaler are real. Like KEDA, the stand-in turns the example's
`ScaledObject` into an autoscaler, and serves the result of its query as an external metric.
"""

import json
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import urlencode

import yaml

from tests.docs.samples import SAMPLES
from tests.kubernetes.cluster import FILES, HOST, apply, kubectl, start_server, wait_until
from tests.kubernetes.shop import request
from tests.support.certificates import TestAuthority

_GROUP = "external.metrics.k8s.io"

# By default, the autoscaler would wait for 5 minutes before it scales down.
_MANIFESTS = """
apiVersion: v1
kind: Service
metadata: {{name: metrics}}
spec: {{type: ExternalName, externalName: {host}}}
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {{name: v1beta1.{group}}}
spec:
  group: {group}
  version: v1beta1
  service: {{namespace: default, name: metrics, port: {port}}}
  insecureSkipTLSVerify: true
  groupPriorityMinimum: 100
  versionPriority: 100
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {{name: workers}}
spec:
  scaleTargetRef: {{apiVersion: apps/v1, kind: Deployment, name: {scaleTargetRef[name]}}}
  minReplicas: {minReplicaCount}
  maxReplicas: {maxReplicaCount}
  behavior: {{scaleDown: {{stabilizationWindowSeconds: 15}}}}
  metrics:
    - type: External
      external:
        metric: {{name: queue}}
        target: {{type: AverageValue, averageValue: "{threshold}"}}
"""


def _example(name: str) -> Any:
    return yaml.safe_load((SAMPLES / "prometheus" / name).read_text())


def _evaluate(query: str) -> str | None:
    response = request("127.0.0.1:9090", "GET", f"/api/v1/query?{urlencode({'query': query})}")
    results = json.loads(response.body)["data"]["result"] if response.status == 200 else []
    return results[0]["value"][1] if len(results) == 1 else None


class _Metrics(BaseHTTPRequestHandler):
    """The API of external metrics. Its server has the `query`."""

    def do_GET(self) -> None:
        version = f"{_GROUP}/v1beta1"
        path = self.path.partition("?")[0]
        body = None
        if path == f"/apis/{version}":
            resource = {"name": "queue", "namespaced": True, "kind": "ExternalMetricValueList"}
            body = {"kind": "APIResourceList", "groupVersion": version, "resources": [resource]}
        elif path.endswith("/queue") and (value := _evaluate(self.server.query)):
            now = datetime.now(UTC).isoformat()
            items = [{"metricName": "queue", "timestamp": now, "value": value}]
            body = {"kind": "ExternalMetricValueList", "apiVersion": version, "items": items}
        self.send_response(200 if body else 404)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_arguments: object) -> None:
        pass


@contextmanager
def autoscaler() -> Iterator[int]:
    """Scale the workers as the example does. Yield their greatest number."""
    spec = _example("keda.yml")["spec"]
    trigger = spec["triggers"][0]["metadata"]
    settings = _example("kubernetes.yml")
    # Outside a pod, Prometheus needs to be told where the API server is.
    settings["scrape_configs"][0]["kubernetes_sd_configs"][0]["kubeconfig_file"] = "kubeconfig"
    (FILES / "prometheus.yml").write_text(yaml.safe_dump(settings))
    start_server("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=prometheus")
    wait_until(lambda: _evaluate("sum(mesh_ready)") == "4", "Prometheus scrapes each pod once")
    assert _evaluate(trigger["query"]) == "0", "the query has no result for an empty queue"
    server: Any = ThreadingHTTPServer((HOST, 0), _Metrics)
    server.query = trigger["query"]
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*TestAuthority(FILES / "metrics").files("localhost"))
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    text = _MANIFESTS.format(host=HOST, port=server.server_port, group=_GROUP, **spec, **trigger)
    apply(text)
    yield spec["maxReplicaCount"]
    kubectl("delete", "--filename=-", text=text)
