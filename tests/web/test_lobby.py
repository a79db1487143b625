"""Tests for the `lobby` sample, on real nodes and in a browser."""

from __future__ import annotations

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
from tests.web.lobby import FAILURES, OPTIONAL_FIELD, SAMPLE, Game, write_lobby

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _programs() -> Iterator[None]:
    with killing_programs():
        yield


def test_sample_has_at_most_80_lines() -> None:
    sources = [path for path in SAMPLE.glob("*.mpl") if not path.name.endswith(".test.mpl")]
    assert sum(len(path.read_text().splitlines()) for path in sources) <= 80


def test_simulations_of_the_sample_pass() -> None:
    done = meshc(["test", "--sim-seeds", "1", "-j", "1"], SAMPLE, os.environ)
    assert (done.returncode, "2 passed" in done.stdout) == (0, True), done.stdout + done.stderr


def test_rooms_keep_their_state_in_a_deployment_with_players(tmp_path: Path) -> None:
    old = write_lobby(tmp_path / "old")
    new = write_lobby(tmp_path / "new", OPTIONAL_FIELD)
    serving: dict[Program, str] = {}
    names: dict[Program, str] = {}
    logs = []

    def start(build: Path, port: int) -> None:
        name = f"lobby@127.0.0.1:{port}"
        peers = ",".join([*(names[node] for node in serving), name])
        node = Program(
            build,
            PORT="0",
            MESH_NODE_NAME=name,
            MESH_PEERS=peers,
            MESH_CLUSTER_COOKIE="a cookie for the test of the lobby",
            MESH_HTTP_DRAIN_MS="0",
        )
        names[node] = name
        serving[node] = f"127.0.0.1:{port_of(node)}"

    game = Game()
    with reserved_ports(6) as ports:
        for port in ports[:3]:
            start(old, port)
        with game.playing(lambda: random.choice([*serving.values()])):
            for node, port in zip([*serving], ports[3:], strict=True):
                start(new, port)
                del serving[node]
                status, _, log = node.end(signal.SIGTERM)
                assert status == 128 + signal.SIGTERM, log
                logs.append(log)
                game.await_points()
    game.check_deployment()
    logs += ["\n".join(node.errors) for node in serving]
    assert [log for log in logs if any(text in log for text in FAILURES)] == []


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
