"""The page on clusters and the protocol reference match the messages and defaults in the code."""

import re
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import msgpack
import pytest

from meshc.cli.commands.cluster import as_text
from meshc.tools.dashboard.replies import Client, Clients
from meshrt.cluster.formation import bootstrap
from meshrt.cluster.state import calls, duplicate_nodes, settings
from meshrt.cluster.terms import codec as terms
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire import framing, handshake, messages, names, outbox
from meshrt.cluster.wire.ca_certificates import Authority, _verify
from meshrt.cluster.wire.messages import CallStatus, NameStatus
from meshrt.durable.continuity import entity
from meshrt.system.settings import CLUSTER_PORT
from tests.support.admin_replies import node_status, session_status
from tests.support.environment import only_variables

ROOT = Path(__file__).parents[4]
HOW_TO = (ROOT / "docs/topics/clusters.md").read_text()
COMPATIBILITY = (ROOT / "docs/reference/compatibility.md").read_text()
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
    command, _ = blocks("sh")
    subprocess.run(["sh", "-e", "-c", command], cwd=tmp_path, check=True)
    file = str(tmp_path / "cookie")
    with only_variables(MESH_CLUSTER_COOKIE_FILE=file, MESH_DISCOVERY_SEED="shop-nodes"):
        assert len(bootstrap.plan("shop-1").cookie) == 64


@pytest.mark.skipif(shutil.which("openssl") is None, reason="openssl is not installed")
def test_certificate_commands_create_valid_files_for_mutual_tls(tmp_path: Path) -> None:
    _, commands = blocks("sh")
    subprocess.run(["sh", "-e", "-c", commands], cwd=tmp_path, check=True)
    authority = Authority(*(str(tmp_path / name) for name in ("ca.pem", "node1.pem", "node1.key")))
    _verify((authority.credentials(), authority.client_context()))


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


def test_protocol_version_and_limits_match_the_code() -> None:
    assert mentions(PROTOCOL, f"version {messages.PROTOCOL_VERSION} of the wire protocol")
    assert mentions(PROTOCOL, f"each term below {outbox.SMALL_TERM} bytes")
    assert mentions(PROTOCOL, f"up to {terms.MAX_ARRAY} small messages")
    for phrase in (
        f"length of at most {handshake.MAX_HANDSHAKE_MESSAGE}",
        f"a quarter of the tick time, at most {duplicate_nodes.PING_TIMEOUT:g} seconds",
    ):
        assert mentions(PROTOCOL, phrase), phrase


def test_documented_defaults_match_the_code() -> None:
    defaults = settings.Settings()
    for phrase in (
        f"silent for {defaults.ticktime:g} seconds, the *tick time*",
        f'Err("{calls.TIMED_OUT.text}")',
        f"{CLUSTER_PORT.default} unless you set `MESH_CLUSTER_PORT`",
        f"The default port is {names.DEFAULT_PORT}",
    ):
        assert mentions(HOW_TO, phrase), phrase


def test_documented_cost_of_a_claim_matches_the_code() -> None:
    phrase = f"one write to the store every {entity.CHECK_INTERVAL / 1000:g} seconds"
    assert mentions(COMPATIBILITY, phrase)


def test_declared_nesting_limit_is_that_of_msgpack() -> None:
    assert msgpack.unpackb(b"\x91" * terms.MAX_NESTING + b"\x00")
    with pytest.raises(msgpack.StackError):
        msgpack.unpackb(b"\x91" * (terms.MAX_NESTING + 1) + b"\x00")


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
    (sample,) = (block for block in blocks("text") if block.startswith("target:"))
    printed = as_text(status.name, status, Clients(total=1, entries=(client,)))
    assert re.fullmatch(re.escape(sample).replace("…", ".*"), printed, re.DOTALL)
    assert printed.endswith(
        "clients: 1\n"
        "  client             address    age          requests  open  subscriptions  queue\n"
        "  uvicorn.812@web-1  10.0.0.21  12 min 34 s  48210     3     0              0 B\n"
        "names:\n"
        "  - shelf <stock@10.0.0.8:4370.4.2055376301>\n"
        "processes: 1204, 2 runnable\n"
    )
