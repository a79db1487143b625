"""Supervision across nodes."""

import signal
from collections.abc import Callable

import pytest

from tests.cluster.mesh_programs import Program

pytestmark = pytest.mark.slow

Run = Callable[..., Program]


def test_remote_child_is_restarted_until_its_node_is_lost(run: Run) -> None:
    host = run("remote_children")
    name = host.match("host@.*").string
    boss = run("remote_children", name)
    boss.expect("watching")
    host.expect("child 0")
    boss.match("boss@.*")
    # The supervisor restarts a crashed remote child just like a local one.
    boss.write("a mistake")
    host.error("a mistake")
    host.expect("child 0")
    # Losing the node also triggers restarts. They all fail, until the supervisor reaches its
    # restart limit.
    host.process.kill()
    boss.match("the boss ended: .*")
    boss.error(f"spawn on {name} failed: not connected")


def test_remote_children_stop_in_order_at_shutdown(run: Run) -> None:
    host = run("remote_shutdown")
    boss = run("remote_shutdown", host.first_line())
    boss.expect("up")
    assert boss.end(signal.SIGTERM)[:2] == (143, ["saved [0, 1, 2, last]"])
    assert host.end(signal.SIGTERM)[:2] == (143, [])


def test_linked_supervisor_stops_when_the_node_that_started_it_is_lost(run: Run) -> None:
    host = run("remote_fleets")
    name = host.match("host@.*").string
    owner = run("remote_fleets", name)
    owner.expect("1 child")
    owner.expect("1 free child")
    owner.expect("1 named child")
    for worker in ("linked", "linked later", "free", "named"):
        host.expect(f"{worker} runs")
    owner.process.kill()
    host.expect("linked stops")
    host.expect("linked later stops")
    host.expect("named stops")
    # The third supervisor is not linked, so it survives.
    host.write("")
    host.expect("free: true")
