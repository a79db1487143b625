"""Node configuration from environment variables."""

from pathlib import Path

import pytest

from meshrt.cluster.formation import bootstrap
from meshrt.cluster.formation.bootstrap import BadEnvironment, Plan
from meshrt.cluster.formation.static_peers import StaticPeers
from meshrt.cluster.state.session import Outcome
from tests.support.environment import only_variables

COOKIE = {"MESH_CLUSTER_COOKIE": "c", "MESH_DISCOVERY_SEED": "peers.local"}
FLY = {
    "FLY_APP_NAME": "shop",
    "FLY_REGION": "fra",
    "FLY_MACHINE_ID": "1a2b",
    "FLY_PRIVATE_IP": "fdaa::3",
}


def plan(environment: dict[str, str], host_name: str) -> Plan:
    with only_variables(**environment):
        return bootstrap.plan(host_name)


def named(**environment: str) -> str:
    return plan({**COOKIE, **environment}, "box").name


def test_plan_is_empty_without_cluster_variables() -> None:
    assert plan({}, "box") == Plan()
    assert plan({"MESH_NODE_NAME": " ", "PATH": "/bin", **FLY}, "box") == Plan()


def test_node_name_comes_from_variable_then_fly_then_hostname() -> None:
    assert named() == "box@box:4370"
    assert named(MESH_NODE_HOST="10.0.0.5") == "box@10.0.0.5:4370"
    assert named(MESH_NODE_HOST="fd00::1") == "box@[fd00::1]:4370"
    assert named(MESH_CLUSTER_PORT="5000") == "box@box:5000"
    assert named(**FLY) == "shop-fra-1a2b@[fdaa::3]:4370"
    assert named(**{**FLY, "FLY_REGION": ""}) == "box@box:4370"
    assert named(**FLY, MESH_NODE_NAME="a@h:4370") == "a@h:4370"


def test_complete_configuration_is_read() -> None:
    environment = {**COOKIE, "MESH_CLUSTER_PORT": "5000", "MESH_NODE_NAME": "a@h:5000"}
    assert plan(environment, "box") == Plan("a@h:5000", "c", "peers.local", 5000)


def test_static_peers_replace_the_seed_and_the_common_port() -> None:
    environment = {"MESH_CLUSTER_COOKIE": "c", "MESH_PEERS": "b@[::1]:1, a@h:2,"}
    assert plan(environment | {"MESH_NODE_NAME": "a@h:2"}, "box") == Plan("a@h:2", "c", "", 2)
    with only_variables(**environment):
        assert bootstrap.is_configured()


def test_cookie_is_read_from_a_private_file(tmp_path: Path) -> None:
    path = tmp_path / "cookie"
    path.write_text("of the file\n")
    path.chmod(0o600)
    environment = {"MESH_CLUSTER_COOKIE_FILE": str(path), "MESH_DISCOVERY_SEED": "s"}
    assert plan(environment, "box").cookie == "of the file"
    path.chmod(0o644)
    with pytest.raises(BadEnvironment, match="accessible to other users"):
        plan(environment, "box")


@pytest.mark.parametrize(
    ("environment", "why"),
    [
        ({"MESH_DISCOVERY_SEED": "s"}, "MESH_DISCOVERY_SEED is set, but neither MESH_CLUSTER_COO"),
        ({"MESH_NODE_NAME": "a@h"}, "MESH_NODE_NAME is set, but"),
        ({"MESH_PEERS": "a@h:1"}, "MESH_PEERS is set, but"),
        ({**COOKIE, "MESH_PEERS": "a@h:1,h:2"}, "MESH_PEERS has an invalid entry .*without @: h:2"),
        ({**COOKIE, "MESH_PEERS": "a@h"}, "MESH_PEERS has an invalid entry .*without a port: a@h"),
        ({"MESH_CLUSTER_COOKIE": "c", "MESH_PEERS": ","}, "list the nodes in MESH_PEERS"),
        ({"MESH_NODE_HOST": "h"}, "MESH_NODE_HOST is set, but"),
        ({"MESH_CLUSTER_PORT": "5000"}, "MESH_CLUSTER_PORT is set, but"),
        ({"MESH_CLUSTER_COOKIE": "c"}, "MESH_DISCOVERY_SEED is not set.*MESH_NODES=1"),
        ({**COOKIE, "MESH_NODE_NAME": "nonsense"}, "node name without @"),
        ({**COOKIE, "MESH_NODE_NAME": "a@h:0"}, "port 0"),
        ({**COOKIE, "MESH_NODE_NAME": "a@h"}, "MESH_NODE_NAME has no port: a@h. .*NAME@HOST:PORT"),
        (
            {"MESH_CLUSTER_COOKIE": "c", "MESH_PEERS": "b@h:1", "MESH_NODE_NAME": "a@fd00::1:4370"},
            "MESH_NODE_NAME has no port: .* in brackets",
        ),
        ({**COOKIE, "MESH_NODE_NAME": "a@::1:43700"}, "malformed IPv6 .* in brackets"),
        ({**COOKIE, "MESH_PEERS": "a@fd00::1:9000"}, r"without a port.*NAME@\[IPV6\]:PORT"),
        ({**COOKIE, "MESH_DISCOVERY_SEED": "h:4370"}, "MESH_DISCOVERY_SEED must be a host"),
        ({**COOKIE, "MESH_DISCOVERY_SEED": "a@h"}, "MESH_DISCOVERY_SEED must be a host"),
        ({**COOKIE, "MESH_DISCOVERY_SEED": "[::1]"}, "MESH_DISCOVERY_SEED must be a host"),
        ({**COOKIE, "MESH_NODE_NAME": "a@h:1", "MESH_CLUSTER_PORT": "2"}, "is 1, but .* 2"),
        ({**COOKIE, "MESH_CLUSTER_PORT": "0"}, "not a number from 1 to 65535: 0"),
        ({**COOKIE, "MESH_CLUSTER_PORT": "65536"}, "not a number"),
        ({**COOKIE, "MESH_CLUSTER_PORT": "x"}, "not a number"),
    ],
)
def test_incomplete_or_invalid_configuration_is_an_error(
    environment: dict[str, str], why: str
) -> None:
    with pytest.raises(BadEnvironment, match=why):
        plan(environment, "box")


def test_name_needs_no_port_if_the_cluster_port_is_the_default_of_names() -> None:
    environment = {**COOKIE, "MESH_NODE_NAME": "a@::1", "MESH_CLUSTER_PORT": "9000"}
    assert plan(environment | {"MESH_DISCOVERY_SEED": "::1"}, "box").name == "a@::1"


def test_static_peer_that_has_stopped_is_redialled_silently() -> None:
    lines: list[str] = []
    peers = StaticPeers(["a@a:1"], 0.0, lines.append)
    peers.on_stopped("a@a:1")
    peers.on_dial_failed("a@a:1", Outcome.NO_ANSWER, "Connection refused", 1.0)
    assert lines == []
    peers.on_connected("a@a:1")
    peers.on_dial_failed("a@a:1", Outcome.NO_ANSWER, "Connection refused", 2.0)
    assert len(lines) == 1
