"""The cluster how-to and the protocol reference match the messages and limits in the code."""

import re
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from meshc.cli.commands.cluster import as_text
from meshc.tools.dashboard.replies import Client, Clients
from meshrt.cluster.formation import bootstrap, discovery, discovery_task
from meshrt.cluster.remote import remote_pid
from meshrt.cluster.state import (
    calls,
    duplicate_nodes,
    heartbeat,
    membership,
    name_locks,
    name_table,
    settings,
)
from meshrt.cluster.terms import codec as terms
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire import (
    admission,
    dialling,
    framing,
    handshake,
    messages,
    names,
    outbox,
    transport,
)
from meshrt.cluster.wire.messages import CallStatus, NameStatus
from meshrt.durable.continuity import api, entity, routes, runs
from meshrt.system.settings import CLUSTER_PORT
from tests.support.admin_replies import node_status, session_status
from tests.support.environment import only_variables

ROOT = Path(__file__).parents[4]
HOW_TO = (ROOT / "docs/topics/clusters.md").read_text()
COMPATIBILITY = (ROOT / "docs/reference/compatibility.md").read_text()
COMMANDS = (ROOT / "docs/reference/command-line.md").read_text()
PROTOCOL = (ROOT / "docs/reference/cluster-protocol.md").read_text()


def mentions(document: str, phrase: str) -> bool:
    """Return whether `document` contains `phrase`, ignoring line wrapping."""
    return phrase in " ".join(document.split())


def rows(document: str, heading: str) -> list[list[str]]:
    """Return the body cells of the first table under a second-level heading."""
    lines = document[document.index(f"\n## {heading}\n") :].splitlines()
    start = next(at for at, line in enumerate(lines) if line.startswith("|"))
    table = []
    for line in lines[start + 2 :]:
        if not line.startswith("|"):
            break
        table.append([cell.strip() for cell in line.strip("|").split(" |")])
    return table


def blocks(language: str, document: str = HOW_TO) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", document, re.MULTILINE | re.DOTALL)


@pytest.mark.skipif(shutil.which("openssl") is None, reason="openssl is not installed")
def test_cookie_command_creates_a_valid_cookie_file(tmp_path: Path) -> None:
    (command,) = blocks("sh")
    subprocess.run(["sh", "-e", "-c", command], cwd=tmp_path, check=True)
    file = str(tmp_path / "cookie")
    with only_variables(MESH_CLUSTER_COOKIE_FILE=file, MESH_DISCOVERY_SEED="shop-nodes"):
        assert len(bootstrap.plan("shop-1").cookie) == 64


def test_message_table_lists_every_message() -> None:
    documented: dict[int, str] = {}
    for tags, called, *_ in rows(PROTOCOL, "Messages"):
        for tag, name in zip(tags.split(", "), called.split(", "), strict=True):
            documented[int(tag, 16)] = name
    assert documented == {tag: cls.__name__ for tag, cls in messages.MESSAGES.items()}


def test_documented_fields_of_call_match_the_code() -> None:
    cls = messages.MESSAGES[0x1B]
    assert cls is messages.Call
    (row,) = [row for row in rows(PROTOCOL, "Messages") if row[1] == "Call"]
    assert row[2].replace("terms", "args").split(", ") == list(cls.__annotations__)


def test_frame_table_matches_the_code() -> None:
    kinds = [row[0] for row in rows(PROTOCOL, "Frames")]
    values = {
        "ONE": framing.ONE,
        "MANY": framing.MANY,
        "PIECE": framing.PIECE,
        "LAST": framing.LAST,
    }
    assert kinds == [f"{value} {name}" for name, value in values.items()]
    assert mentions(PROTOCOL, f"at most {framing.MAX_PAYLOAD:,}")


def test_call_status_table_matches_the_code() -> None:
    expected = [f"{status.value} {status.name}" for status in CallStatus if status.value >= 0]
    assert [row[0] for row in rows(PROTOCOL, "Call statuses")] == expected


def test_term_table_matches_the_code() -> None:
    keys = [int(row[0][2:].partition(":")[0]) for row in rows(PROTOCOL, "Terms")]
    assert keys == [
        *(terms.STRUCT, terms.VARIANT, terms.LIST, terms.MAP, terms.SET, terms.QUEUE),
        *(terms.RANGE, terms.ATOM, terms.PID, terms.DECIMAL, terms.SQL, terms.INSTANT),
        *(terms.FUNCTION, terms.KEY_PID, terms.WIDE),
    ]
    assert mentions(PROTOCOL, f"more than {terms.MAX_ARRAY} items")
    assert mentions(PROTOCOL, f"at most {terms.MAX_ITEMS:,}")


def test_protocol_version_and_limits_match_the_code() -> None:
    assert mentions(PROTOCOL, f"version {messages.PROTOCOL_VERSION} of the wire protocol")
    assert mentions(PROTOCOL, f"each term below {outbox.SMALL_TERM} bytes")
    assert mentions(PROTOCOL, f"up to {terms.MAX_ARRAY} small messages")
    for phrase in (
        f"length of at most {handshake.MAX_HANDSHAKE_MESSAGE}",
        f"A handshake times out after {dialling.HANDSHAKE_DEADLINE:g} seconds",
        f"at most {admission.MAX_PENDING_HANDSHAKES} handshakes pending",
        f"start {admission.HANDSHAKES_PER_SECOND} TLS handshakes per second",
        f"a quarter of the tick time, at most {duplicate_nodes.PING_TIMEOUT:g} seconds",
        f"{name_locks.MAX_LOCKS:,} concurrent registrations, and {name_locks.MAX_WAITING} that",
        f"a string of at most {remote_pid.MAX_REASON_LENGTH} characters",
        f"{membership.MAX_PEERS} names, and a node dials at most {membership.MAX_DIALS} of",
        f"at most {discovery.MAX_ADDRESSES} addresses of a discovery seed",
        f"dials at most {discovery_task.MAX_DIALS} of those",
    ):
        assert mentions(PROTOCOL, phrase), phrase


def test_documented_defaults_match_the_code() -> None:
    defaults = settings.Settings()
    for phrase in (
        f"above {messages.MAX_MESSAGE / 2**20:g} MiB",
        f"When {transport.HIGH_WATER / 2**20:g} MiB is queued",
        f"heartbeat every {defaults.ticktime / heartbeat.TICKS:g} seconds",
        f"silent for {defaults.ticktime:g} seconds, the *tick time*",
        f"`Node.call` times out after {defaults.call_time:g} seconds",
        f'Err("{calls.TIMED_OUT.text}")',
        f"{CLUSTER_PORT.default} unless you set `MESH_CLUSTER_PORT`",
    ):
        assert mentions(HOW_TO, phrase), phrase


def test_documented_defaults_of_clustered_work_match_the_code() -> None:
    for phrase in (
        f"The key is free again {entity.RETENTION // 3_600_000} hours",
        f"a payload at most {api.MAX_PAYLOAD:,}",
        f"one write to the store every {entity.CHECK_INTERVAL / 1000:g} seconds",
        f"or {runs.START_DELAY // 1000} seconds have passed since it started",
        f"No response arrived within {routes._RESPONSE_TIMEOUT:g} seconds",
    ):
        assert mentions(COMPATIBILITY, phrase), phrase


def test_limits_table_matches_the_code() -> None:
    documented = [row[1].replace(",", "") for row in rows(PROTOCOL, "Limits")]
    values = [
        messages.MAX_MESSAGE // 2**20,
        terms.MAX_ITEMS,
        terms.MAX_ARRAY,
        # The nesting limit comes from msgpack. See `terms`.
        1024,
        terms.MAX_ATOM,
        terms.MAX_ATOMS,
        names.MAX_NAME_BYTES,
        name_table.MAX_NAME_LENGTH,
    ]
    assert documented == [f"{values[0]} MiB", *map(str, values[1:])]


def test_every_message_has_a_receiver() -> None:
    """The transport or code above it handles each message type, in a `match` or a class check."""
    files = [path for path in (ROOT / "meshrt/cluster").rglob("*.py") if path.parent.name != "wire"]
    files.append(ROOT / "meshrt/cluster/wire/transport.py")
    tests = [
        line
        for path in files
        for line in path.read_text().splitlines()
        if re.match(r"\s*(case|if|elif|while|assert) ", line) or "isinstance" in line
    ]
    for cls in messages.MESSAGES.values():
        assert any(re.search(rf"\b{cls.__name__}\b", line) for line in tests), cls.__name__


def sample(beginning: str) -> str:
    """Return the text block of the command-line reference that starts with `beginning`."""
    return next(block for block in blocks("text", COMMANDS) if block.startswith(beginning))


def test_status_example_matches_the_command_output() -> None:
    session = replace(
        session_status("stock@10.0.0.8:4370"),
        age_ms=190 * 60_000,
        received_bytes=round(81.2 * 2**20),
        sent_bytes=round(402.7 * 2**20),
        round_trip_us=410,
    )
    client = Client(
        name="uvicorn.812@web-1",
        address="10.0.0.21",
        connected_seconds=754,
        requests=48210,
        open_requests=3,
        subscriptions=0,
        queued_bytes=0,
    )
    status = replace(
        node_status("shop@10.0.0.7:4370"),
        uptime_ms=192 * 60_000,
        creation=2017186983,
        sessions=(session,),
        names=(NameStatus("shelf", PidTriple(session.name, 2055376301, 4)),),
        names_total=1,
        processes=1204,
        runnable=2,
    )
    assert as_text(status.name, status, Clients(total=1, entries=(client,))) == sample("target:")
