"""Tests of the order in which connections try the servers, and of the closing of readers."""

from collections import deque
from functools import partial

import pytest

from meshrt.sql.postgres import failover
from meshrt.sql.postgres.failover import Address, abandon, avoid, by_health

A, B, C = (Address(name, f"10.0.0.{number}", "") for number, name in enumerate("abc"))


@pytest.fixture(autouse=True)
def _without_history(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(failover, "_failed", deque(maxlen=3))
    monkeypatch.setattr(failover, "READERS", {})


def test_servers_that_have_failed_are_tried_last() -> None:
    assert by_health([A, B, C]) == [A, B, C]
    # libpq reports the default port.
    avoid(A._replace(port="5432"))
    assert by_health([A, B, C]) == [B, C, A]
    avoid(C)
    avoid(B)
    assert by_health([A, B, C]) == [A, C, B]


def test_repeated_failures_of_one_server_do_not_clear_the_others() -> None:
    avoid(A)
    for _ in range(5):
        avoid(B)
    assert by_health([A, B, C]) == [C, A, B]


def test_only_the_readers_of_the_old_primary_are_closed() -> None:
    closed = []

    def close(number: int) -> None:
        closed.append(number)
        del failover.READERS[closers[number]]

    closers = [partial(close, number) for number in range(3)]
    failover.READERS.update(zip(closers, (A, B, A), strict=True))
    abandon(A)
    assert closed == [0, 2]
