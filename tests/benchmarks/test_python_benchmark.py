"""Smoke tests for `./scripts/bench python`."""

import pytest

from scripts.benchmarks.python import __main__ as python
from scripts.benchmarks.python.by_hand import PEERS, nanoseconds


@pytest.mark.slow
def test_every_call_is_measured() -> None:
    found = python.measure(1, 100)
    assert found.keys() == PEERS.keys()
    assert min(found.values()) > 0
    assert min(nanoseconds(name, 100) for name in PEERS) > 0


def test_table_shows_both_times_and_their_ratio() -> None:
    times = dict.fromkeys(PEERS, 1000.0)
    lines = python.table(times, times | {"sqrt": 500.0})
    assert lines[1] == [
        "`math.sqrt` declared `:here`",
        "1.00",
        "a wrapper function",
        "0.50",
        "2.0",
    ]


@pytest.mark.slow
def test_command_prints_a_row_per_measurement(capsys: pytest.CaptureFixture[str]) -> None:
    assert python.main(["--quick", "--rounds", "1"]) == 0
    assert len(capsys.readouterr().out.splitlines()) == len(PEERS) + 7
