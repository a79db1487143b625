"""Tests for the templates `cluster` and `durable`, and for their deployment files."""

import json
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS, WORKFLOW_DRAIN_MS
from tests.cluster.mesh_programs import COOKIE, Program, killing_programs
from tests.cluster.retried_requests import request
from tests.kubernetes import builds
from tests.support.free_ports import reserved_ports
from tests.support.project_files import write_files
from tests.unit.cli.commands import run_commands

pytestmark = pytest.mark.slow


def new_project(directory: Path, name: str, template: str = "durable") -> Path:
    output = run_commands(directory, f"init {name} --template {template} --deploy kubernetes")
    assert output == f"Created {template} project '{name}'\n"
    return directory / name


def manifests(project: Path, name: str = "kubernetes.yml") -> list[Any]:
    return list(yaml.safe_load_all((project / "deploy" / name).read_text()))


def container_of(deployment: Any) -> Any:
    (container,) = deployment["spec"]["template"]["spec"]["containers"]
    return container


@pytest.mark.parametrize("name", ["null", "a" * 57])
def test_manifests_refer_to_each_other(name: str, tmp_path: Path) -> None:
    """Without quotes, YAML would not read the name `null` as a string."""
    project = new_project(tmp_path, name)
    assert {".gitignore", ".dockerignore"} < {path.name for path in project.iterdir()}
    deployment, headless, service, for_clients, budget, revoked = manifests(project)
    assert (
        deployment["spec"]["selector"]["matchLabels"]
        == service["spec"]["selector"]
        == for_clients["spec"]["selector"]
        == budget["spec"]["selector"]["matchLabels"]
        == {"app": name}
    )
    (workers,) = manifests(project, "workers.yml")
    assert workers["spec"]["selector"]["matchLabels"] == {"worker": name}
    for pods in deployment["spec"], workers["spec"]:
        labels = pods["selector"]["matchLabels"] | headless["spec"]["selector"]
        assert pods["template"]["metadata"]["labels"] == labels
    container = container_of(deployment)
    values = {entry["name"]: entry.get("value") for entry in container["env"]}
    ports = {port["name"]: port["containerPort"] for port in container["ports"]}
    assert values["MESH_DISCOVERY_SEED"] == headless["metadata"]["name"]
    assert len(headless["metadata"]["name"]) <= 63
    address, (port,) = for_clients["metadata"]["name"], for_clients["spec"]["ports"]
    readme = (project / "deploy/README.md").read_text()
    assert len(address) <= 63 and f"MESH_CONNECT={address}:{ports[port['targetPort']]}" in readme
    assert "publishNotReadyAddresses" not in for_clients["spec"]
    volume = deployment["spec"]["template"]["spec"]["volumes"][-1]
    mount, (file,) = container["volumeMounts"][-1], revoked["data"]
    assert (volume["name"], volume["configMap"]) == (mount["name"], revoked["metadata"])
    assert values["MESH_REVOKED_TOKENS_FILE"] == f"{mount['mountPath']}/{file}"
    assert f"create secret generic {container['envFrom'][0]['secretRef']['name']} " in readme
    for probe in "startupProbe", "livenessProbe", "readinessProbe":
        assert values["MESH_ADMIN"] == f"0.0.0.0:{ports[container[probe]['httpGet']['port']]}"
    exposed = ports[service["spec"]["ports"][0]["targetPort"]]
    dockerfile = (project / "Dockerfile").read_text()
    assert f"EXPOSE {exposed}\n" in dockerfile
    # An explicit SQLite store would skip the check for nodes in other containers.
    assert "MESH_STORE=" not in dockerfile
    # After the wait for steps, a node needs up to 10 seconds for its last commits.
    delay = int(container["lifecycle"]["preStop"]["exec"]["command"][1])
    grace = deployment["spec"]["template"]["spec"]["terminationGracePeriodSeconds"]
    assert grace > delay + WORKFLOW_DRAIN_MS.seconds() + 10
    # The keys of sharded services need a new host, and the time to move there.
    assert deployment["spec"]["strategy"]["rollingUpdate"] == {"maxSurge": 1, "maxUnavailable": 0}
    assert grace > delay + SHUTDOWN_TIMEOUT_MS.seconds()


def test_workers_differ_from_the_other_pods_only_in_their_role(tmp_path: Path) -> None:
    project = new_project(tmp_path, "app")
    servers, workers = (manifests(project, name)[0] for name in ("kubernetes.yml", "workers.yml"))
    # No Service sends requests to a worker, so it needs no delay before SIGTERM.
    del container_of(servers)["lifecycle"]
    del container_of(workers)["env"][:3]
    for deployment in servers, workers:
        del deployment["spec"]["template"]["spec"]["topologySpreadConstraints"]
    assert servers["spec"]["template"]["spec"] == workers["spec"]["template"]["spec"]


def test_check_on_kubernetes_can_edit_the_project(tmp_path: Path) -> None:
    """Only the release stage runs that check."""
    assert run_commands(builds.write_project(tmp_path, builds.CHANGED), "check .") == ""


@pytest.mark.parametrize("template", ["cluster", "durable"])
def test_git_ignores_the_store(template: str, tmp_path: Path) -> None:
    project = new_project(tmp_path, "app", template)
    for command in ["init"], ["check-ignore", ".mesh/store.db"]:
        subprocess.run(["git", *command], cwd=project, check=True, capture_output=True)


def test_image_gets_no_secret_files(tmp_path: Path) -> None:
    build = pytest.importorskip("docker.utils.build")
    project = new_project(tmp_path, "app")
    secrets = [".netrc", "cookie", "deploy/shop.cookie", "tls/node.key", "node.pem", ".ssh/id"]
    secrets.append(".mesh/store.db")
    write_files(project, dict.fromkeys([*secrets, "web/cookie.mpl"], ""))
    lines = (project / ".dockerignore").read_text().splitlines()
    copied = build.exclude_paths(str(project), [line for line in lines if line[0] != "#"])
    assert copied.isdisjoint(secrets) and {"main.mpl", "web/cookie.mpl"} <= copied


@pytest.mark.parametrize(("template", "count"), [("cluster", 3), ("durable", 5)])
def test_project_passes_its_tests(template: str, count: int, tmp_path: Path) -> None:
    project = new_project(tmp_path, "app", template)
    assert run_commands(project, "fmt --check .") == ""
    # Without `--quiet`, a slow machine would print its progress on standard error.
    output = run_commands(project, "test --quiet --sim-seeds 1 --sim-limit 120")
    assert output.endswith(f" ({count} tests)\n")


@pytest.mark.external
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux has the address 127.0.0.2")
def test_nodes_with_the_variables_of_the_manifest_share_orders(
    tmp_path: Path, postgres: str
) -> None:
    project = new_project(tmp_path, "app")
    container = container_of(manifests(project)[0])
    secret = {"cookie": COOKIE, "store": postgres}
    hosts = "127.0.0.2", "127.0.0.3"
    revoked = tmp_path / "revoked"
    revoked.write_text(*manifests(project)[-1]["data"].values())
    with reserved_ports(3) as (cluster, http, admin), killing_programs():

        def start(host: str) -> Program:
            settings = {}
            for entry in container["env"]:
                match entry:
                    case {"valueFrom": {"secretKeyRef": {"name": "app", "key": key}}}:
                        settings[entry["name"]] = secret[key]
                    case {"valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}:
                        settings[entry["name"]] = host
                    case _:
                        settings[entry["name"]] = entry["value"]
            # These nodes have no DNS server, and share their ports with the rest of the machine.
            settings |= {"MESH_DISCOVERY_SEED": hosts[0], "MESH_ADMIN": f"{host}:{admin}"}
            settings["MESH_REVOKED_TOKENS_FILE"] = str(revoked)
            return Program(
                project, HOST=host, PORT=str(http), MESH_CLUSTER_PORT=str(cluster), **settings
            )

        nodes = [start(host) for host in hosts]
        for node, host in zip(nodes, hosts, strict=True):
            node.error(f"server listening on .*:{http}")
            assert request(host, http, "PUT", "/stock/sencha/orders/first")[0] == 200
            assert (
                request(host, admin, "GET", container["livenessProbe"]["httpGet"]["path"])[0] == 200
            )
            metrics = request(host, admin, "GET", "/metrics")[1]
            assert 'shop_order_requests_total{status="200"} 1.0' in metrics
        assert nodes[0].end(signal.SIGTERM)[0] == 128 + signal.SIGTERM
        stock = json.loads(request(hosts[1], http, "GET", "/stock/sencha")[1])
        assert stock == {"product": "sencha", "available": 9}
