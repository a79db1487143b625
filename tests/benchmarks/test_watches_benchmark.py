"""Smoke tests for `./scripts/bench watches`."""

from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace

import pytest

from scripts.benchmarks.remote.sides import Failed
from scripts.benchmarks.watches.__main__ import CARDS, Results, table
from scripts.benchmarks.watches.browsers import Board
from scripts.benchmarks.watches.measurements import (
    ENTITY,
    FASTAPI,
    SHARDED,
    Server,
    edit_cost,
    idle_cost,
    serving,
    write_cost,
)


@pytest.fixture(
    scope="module", params=[SHARDED, replace(ENTITY, store="sqlite")], ids=["sharded", "entity"]
)
def server(request: pytest.FixtureRequest) -> Iterator[Server]:
    with serving(request.param) as running:
        yield running


@pytest.mark.slow
def test_edit_sends_the_same_bytes_with_10_cards_and_with_5000(server: Server) -> None:
    sizes = []
    for cards in CARDS:
        with closing(Board(server.port, f"sizes-{cards}", cards)) as board:
            board.join(2)
            sizes.append([edit.size for edit in board.edit(10, seed=0)])
    small, large = sizes
    assert small == large
    assert len(set(small)) > 1


@pytest.mark.slow
def test_edits_and_idle_watchers_are_measured(server: Server) -> None:
    with closing(Board(server.port, "edits", 10)) as board:
        board.join(3)
        assert edit_cost(server, board, 5, seed=0).size > 0
    assert idle_cost(server, boards=2, watchers=3, seconds=0.05).cpu >= 0


@pytest.mark.slow
def test_edits_of_concurrent_writers_reach_a_later_watcher(server: Server) -> None:
    with closing(Board(server.port, "writers", 200)) as board:
        assert write_cost(server, board, writers=4, count=5, seed=0).rate > 0
        assert len(board.watchers[0].page["cards"]) == 200


@pytest.mark.slow
def test_watcher_with_a_wrong_page_fails_the_benchmark(server: Server) -> None:
    with closing(Board(server.port, "wrong", 10)) as board:
        board.join(2)
        board.watchers[1].page["cards"].popitem()
        with pytest.raises(Failed, match="wrong page"):
            board.check()


def test_ratio_divides_the_medians_of_the_same_workload() -> None:
    results: Results = {
        ("small", SHARDED): [(1, 5), (2, 5), (9, 5)],
        ("small", FASTAPI): [(8, 0), (1, 0), (9, 0)],
        ("large", SHARDED): [(3, 4)],
    }
    assert [line[2:] for line in table("", ("a", "b"), results)[1:]] == [
        ["2.0", "0.25", "5.0", ""],
        ["8.0", "", "0.0", ""],
        ["3.0", "", "4.0", ""],
    ]
