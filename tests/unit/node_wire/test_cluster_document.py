"""docs/how-to/cluster.md names what there is, and all of it: messages, limits, variables."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from meshc.cli.commands.cluster import as_text
from meshrt.continuity import driver, state_machine
from meshrt.node import bootstrap, discovery, discovery_task, remote_pid
from meshrt.node.state import calls, duplicate_nodes, membership, name_locks, name_table, settings
from meshrt.node.wire import (
    admission,
    dialling,
    framing,
    handshake,
    messages,
    names,
    outbox,
    terms,
    transport,
)
from tests.docs.test_readme import ERRORS

ROOT = Path(__file__).parents[3]
TEXT = (ROOT / "docs/how-to/cluster.md").read_text()


def rows(after: str) -> list[list[str]]:
    """The cells of the first table after a sentence."""
    lines = TEXT[TEXT.index(after) :].splitlines()
    start = next(at for at, line in enumerate(lines) if line.startswith("|"))
    table = []
    for line in lines[start + 2 :]:
        if not line.startswith("|"):
            break
        table.append([cell.strip() for cell in line.strip("|").split(" |")])
    return table


def blocks(language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```$", TEXT, re.MULTILINE | re.DOTALL)


@pytest.mark.skipif(shutil.which("openssl") is None, reason="openssl is not installed")
def test_the_command_makes_a_cookie(tmp_path: Path) -> None:
    (command,) = blocks("sh")
    subprocess.run(["sh", "-e", "-c", command], cwd=tmp_path, check=True)
    file = {bootstrap.COOKIE_FILE: str(tmp_path / "cookie"), bootstrap.SEED: "shop-nodes"}
    assert len(bootstrap.plan(file, "shop-1").cookie) == 64


def test_the_lines_for_kubernetes_make_a_node() -> None:
    service, container = map(yaml.safe_load, blocks("yaml"))
    given = {"status.podIP": "10.0.0.7", "cookie": "a secret"}
    environment = {}
    for entry in container["env"]:
        source = entry.get("valueFrom", {})
        field = source.get("fieldRef", {}).get("fieldPath") or source.get("secretKeyRef", {}).get(
            "key"
        )
        environment[entry["name"]] = given[field] if field else entry["value"]
    plan = bootstrap.plan(environment, "shop-1")
    (port,) = [each["port"] for each in service["spec"]["ports"]]
    assert (plan.name, plan.cookie) == (f"shop-1@10.0.0.7:{port}", "a secret")
    assert plan.seed == service["metadata"]["name"]


def test_messages() -> None:
    documented: dict[int, str] = {}
    for tags, called, *_ in rows("A message is a msgpack array"):
        for tag, name in zip(tags.split(", "), called.split(", "), strict=True):
            documented[int(tag, 16)] = name
    assert documented == {tag: cls.__name__ for tag, cls in messages.MESSAGES.items()}


def test_fields_of_messages() -> None:
    cls = messages.MESSAGES[0x1B]
    assert cls is messages.Call
    (row,) = [row for row in rows("A message is a msgpack array") if row[1] == "Call"]
    assert row[2].replace("terms", "args").split(", ") == list(cls.__annotations__)


def test_frames() -> None:
    kinds = [row[0] for row in rows("Then both sides send *frames*")]
    values = {
        "ONE": framing.ONE,
        "MANY": framing.MANY,
        "PIECE": framing.PIECE,
        "LAST": framing.LAST,
    }
    assert kinds == [f"{value} {name}" for name, value in values.items()]
    assert f"at most {framing.MAX_PAYLOAD:,}" in TEXT


def test_terms() -> None:
    keys = [int(row[0][2:].partition(":")[0]) for row in rows("Terms are msgpack")]
    assert keys == [
        *(terms.STRUCT, terms.VARIANT, terms.LIST, terms.MAP, terms.SET, terms.QUEUE),
        *(terms.RANGE, terms.ATOM, terms.PID, terms.DECIMAL, terms.SQL, terms.INSTANT),
    ]
    assert f"more than {terms.MAX_ARRAY} items" in TEXT
    assert f"at most {terms.MAX_ITEMS:,}" in TEXT


def test_limits() -> None:
    assert f"Version {messages.PROTOCOL_VERSION}." in TEXT
    assert f"each term below {outbox.SMALL_TERM} bytes" in TEXT
    assert f"up to {terms.MAX_ARRAY} small messages" in TEXT
    assert messages.MAX_MESSAGE == 64 * 2**20 and "above 64 MiB" in TEXT
    assert transport.HIGH_WATER == 2**20 and "when 1 MiB\nwaits there" in TEXT
    assert handshake.MAX_HANDSHAKE_MESSAGE == 4096 and "messages of 4 KiB at most" in TEXT
    assert dialling.HANDSHAKE_DEADLINE == 10 and "10 seconds for all of\n  it" in TEXT
    assert admission.MAX_PENDING_HANDSHAKES == 64 and "64 such connections" in TEXT
    assert f"start {admission.HANDSHAKES_PER_SECOND} TLS handshakes per second" in TEXT
    assert settings.Settings().ticktime == 60 and "*tick time*: 60 seconds" in TEXT
    assert duplicate_nodes.PATIENCE == 5 and "has 5\nseconds for it" in TEXT
    assert settings.Settings().call_time == 10 and "10 seconds at most" in TEXT
    assert f'Err("{calls.TIMEOUT}")' in TEXT
    assert state_machine.MOST_WORKS == 10_000 and "the last 10,000 are" in TEXT
    assert driver.LIMIT == 5000 and "route](#clustered-work) may take: 5000" in TEXT
    assert f"`MESH_CLUSTER_PORT` | the port of all members: {bootstrap.DEFAULT_PORT}" in TEXT


def test_the_table_of_limits() -> None:
    documented = [row[1].replace(",", "") for row in rows("### Limits")]
    values = [
        messages.MAX_MESSAGE // 2**20,
        terms.MAX_ITEMS,
        terms.MAX_ARRAY,
        # That of msgpack: see `terms`.
        1024,
        terms.MAX_ATOM,
        terms.MAX_ATOMS,
        names.MAX_NAME_BYTES,
        name_table.LONGEST_NAME,
        name_locks.MOST_LOCKS,
        name_locks.MOST_WAITING,
        remote_pid.LONGEST_REASON,
        membership.MAX_PEERS,
        membership.MAX_DIALS,
        discovery.MOST,
        discovery_task.MAX_DIALS,
        admission.MAX_PENDING_HANDSHAKES,
    ]
    assert documented == [f"{values[0]} MiB", *map(str, values[1:])]


def test_variables() -> None:
    documented = set(re.findall(r"\bMESH_[A-Z_]+", TEXT))
    read: set[str] = set()
    for part in ("node", "continuity"):
        for path in (ROOT / "meshrt" / part).rglob("*.py"):
            read |= set(re.findall(r"\bMESH_[A-Z_]+", path.read_text()))
    assert documented == read


def test_every_message_has_a_receiver() -> None:
    """What is sent is also looked for, by `match` or by class, somewhere above the wire."""
    files = [*(ROOT / "meshrt/node").glob("*.py"), *(ROOT / "meshrt/node/state").glob("*.py")]
    tests = [
        line
        for path in files
        for line in path.read_text().splitlines()
        if re.match(r"\s*(case|if|elif|while|assert) ", line) or "isinstance" in line
    ]
    for cls in messages.MESSAGES.values():
        assert any(re.search(rf"\b{cls.__name__}\b", line) for line in tests), cls.__name__


def sample(beginning: str) -> str:
    """The block that begins so."""
    return next(block for block in blocks("text") if block.startswith(beginning))


def test_the_status_that_is_shown() -> None:
    session = {
        "name": "stock@10.0.0.8:4370",
        "state": "ready",
        "age_ms": 190 * 60_000,
        "received_bytes": round(81.2 * 2**20),
        "sent_bytes": round(402.7 * 2**20),
        "queued_bytes": 0,
        "round_trip_us": 410,
        "silent_ms": 0,
    }
    status = {
        "name": "shop@10.0.0.7:4370",
        "uptime_ms": 192 * 60_000,
        "creation": 2017186983,
        "connecting": [],
        "sessions": [session],
        "names": [{"name": "shelf", "pid": "<stock@10.0.0.8:4370.4.2055376301>"}],
        "names_total": 1,
        "processes": 1204,
        "runnable": 2,
        "strangers": 0,
    }
    assert as_text("shop@10.0.0.7:4370", status) == sample("target:")


def test_what_nodes_say_of_namesakes() -> None:
    """`tests/cluster/test_duplicate_nodes.py` gets both from running nodes."""
    refusal, failure = sample("mesh node: a second node").splitlines()
    tests = (ROOT / "tests" / "cluster" / "test_duplicate_nodes.py").read_text()
    assert refusal.replace("shop@10.0.0.7:4370", "{b.name}") in tests
    assert failure.partition(":4370: ")[2] in tests


def test_the_failed_connection_of_the_two_programs() -> None:
    """`tests/docs/test_readme.py` runs them."""
    (shown,) = sample("mesh node: cannot connect to nobody").splitlines()
    assert re.match(re.escape(shown).replace("…", ".*"), ERRORS["shop.mpl"])
