"""The warning about the registrations that `main` loses when it returns."""

import re
from collections.abc import Callable, Generator

import pytest

from meshrt.cluster.node import api
from meshrt.process import groups
from meshrt.process.behaviours.subscriptions import FEEDS, NODES, Feed, subscribe
from meshrt.process.core.process import Process
from meshrt.program.startup import run
from tests.unit.cluster.state.scripted_peers import Steps

Action = Callable[[Process], object]


def start(_me: Process) -> None:
    node = api.program_node()
    node.cluster.start("own@h:1", 1, node.now)


def follow_nodes(_me: Process) -> None:
    FEEDS[NODES] = Feed(())
    subscribe(NODES, str, str)


@pytest.mark.parametrize(
    ("actions", "losses"),
    [
        ([start, lambda me: api.register(me, "db", me)], ["global name `db`"]),
        ([start, lambda me: me.register("db")], ["local name `db`"]),
        ([start, lambda _: api.monitor("b@h:1")], ["monitor of b@h:1"]),
        ([lambda me: groups.join(("news", "Int"), me), start], ["membership of the group `news`"]),
        ([start, follow_nodes], ["subscription to node events"]),
        (
            [start, lambda me: [me.register(name) for name in "abcd"]],
            ["local name `a`, its local name `b`, its local name `c`, …"],
        ),
        ([start, lambda _: api.monitor("b@h:1"), lambda _: api.demonitor("b@h:1")], []),
        ([start, lambda me: me.register("db"), api.stop], []),
        ([start, lambda me: me.register("db"), lambda _: 1 // 0], []),
    ],
)
def test_return_of_main_on_a_running_node_reports_its_losses(
    actions: list[Action], losses: list[str], capfd: pytest.CaptureFixture[str]
) -> None:
    def main(me: Process) -> Steps:
        for action in actions:
            if isinstance(steps := action(me), Generator):
                yield from steps

    run(main)
    assert re.findall(r"continues without its (.*)\. Keep", capfd.readouterr().err) == losses
