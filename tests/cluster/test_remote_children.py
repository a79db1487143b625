"""Supervisors of children on other nodes."""

from __future__ import annotations

from collections.abc import Callable

from tests.cluster.mesh_programs import Program

Run = Callable[..., Program]


def test_a_child_on_another_node(run: Run) -> None:
    host = run("remote_children")
    name = host.match("host@.*").string
    boss = run("remote_children", name)
    boss.expect("watching")
    host.expect("child 0")
    boss.match("boss@.*")
    # An end with a reason is one like any other.
    boss.write("a mistake")
    host.error("a mistake")
    host.expect("child 0")
    # The loss of the node is too, and nobody can be started there again: these starts fail
    # until the supervisor gives up.
    host.process.kill()
    boss.match("the boss ended: .*")
    boss.error(f"spawn on {name} failed: not connected")


def test_a_supervisor_ends_with_the_node_that_had_it_started(run: Run) -> None:
    host = run("remote_fleets")
    name = host.match("host@.*").string
    owner = run("remote_fleets", name)
    owner.expect("1 child")
    owner.expect("1 free child")
    for worker in ("linked", "linked later", "free"):
        host.expect(f"{worker} runs")
    owner.process.kill()
    host.expect("linked stops")
    host.expect("linked later stops")
    # That one is linked to nobody.
    host.write("")
    host.expect("free: true")
