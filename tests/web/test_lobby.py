"""Tests for the `lobby` sample, on real nodes and in a browser."""

import os
import random
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.forking import meshc
from tests.support.free_ports import reserved_ports
from tests.web.browser import running_browser
from tests.web.http_client import port_of
from tests.web.lobby import (
    FAILURES,
    OPTIONAL_FIELD,
    REQUIRED_FIELD,
    SAMPLE,
    UPGRADE,
    Edits,
    Game,
    write_lobby,
)

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _programs() -> Iterator[None]:
    with killing_programs():
        yield


def test_sample_has_at_most_65_lines() -> None:
    sources = [path for path in SAMPLE.glob("*.mpl") if not path.name.endswith(".test.mpl")]
    assert sum(len(path.read_text().splitlines()) for path in sources) <= 65


def test_simulations_of_the_sample_pass() -> None:
    done = meshc(["test", "--sim-seeds", "1", "-j", "1"], SAMPLE, os.environ)
    assert (done.returncode, "2 passed" in done.stdout) == (0, True), done.stdout + done.stderr


def start_node(build: Path, ports: list[int]) -> Program:
    """Start the node with the last of these cluster ports. The others belong to its peers."""
    names = [f"lobby@127.0.0.1:{port}" for port in ports]
    return Program(
        build,
        PORT="0",
        MESH_NODE_NAME=names[-1],
        MESH_PEERS=",".join(names),
        MESH_CLUSTER_COOKIE="a cookie for the test of the lobby",
        MESH_HTTP_DRAIN_MS="0",
    )


def stop_node(node: Program) -> None:
    status, _, log = node.end(signal.SIGTERM)
    assert status == 128 + signal.SIGTERM, log


def failures(nodes: list[Program]) -> list[str]:
    lines = [line for node in nodes for line in node.errors]
    return [line for line in lines if any(text in line for text in FAILURES)]


@pytest.mark.parametrize("edits", [OPTIONAL_FIELD, UPGRADE], ids=["optional field", "upgrade"])
def test_rooms_keep_their_state_in_a_deployment_with_players(edits: Edits, tmp_path: Path) -> None:
    old = write_lobby(tmp_path / "old")
    new = write_lobby(tmp_path / "new", edits)
    nodes: list[Program] = []
    serving: dict[Program, str] = {}

    def start(build: Path, ports: list[int]) -> None:
        nodes.append(start_node(build, ports))
        serving[nodes[-1]] = f"127.0.0.1:{port_of(nodes[-1])}"

    game = Game()
    with reserved_ports(6) as ports:
        for at in range(3):
            start(old, ports[: at + 1])
        with game.playing(lambda: random.choice([*serving.values()])):
            for at in range(3):
                start(new, ports[at : at + 4])
                del serving[nodes[at]]
                stop_node(nodes[at])
                game.await_points()
    game.check_deployment()
    assert failures(nodes) == []


def test_build_that_cannot_read_the_rooms_does_not_disturb_the_players(tmp_path: Path) -> None:
    game = Game()
    with reserved_ports(2) as ports:
        old = start_node(write_lobby(tmp_path / "old"), ports[:1])
        address = f"127.0.0.1:{port_of(old)}"
        with game.playing(lambda: address):
            new = start_node(write_lobby(tmp_path / "new", REQUIRED_FIELD), ports)
            new.error("Return to the build that wrote the state")
            game.await_points()
            stop_node(new)
    game.check_undisturbed()
    assert failures([old, new]) == []


@pytest.mark.external
def test_page_shows_the_scores_and_reconnects() -> None:
    with reserved_ports(1) as (port,), running_browser() as browser:
        server = Program(SAMPLE, PORT=str(port))
        port_of(server)
        page = browser.open(f"http://127.0.0.1:{port}/?room=caf%C3%A9&player=%3Cb%3E+Ada")
        page.wait("!tap.disabled && rooms.innerText == 'café'")
        page.value("tap.click()")
        page.wait("scores.textContent == '<b> Ada1'")
        page.resize(360, 640)
        page.wait("document.documentElement.scrollWidth == 360")
        server.kill()
        page.wait("tap.disabled && state.textContent == 'Reconnecting …'")
        Program(SAMPLE, PORT=str(port))
        page.wait("!tap.disabled && scores.textContent == '<b> Ada0'")
