"""The IDs of one node or run name nothing in another."""

import os
from collections.abc import Generator
from typing import Any

import pytest

from meshrt.program.startup import run
from meshrt.std import timer
from meshrt.web.websocket import connection_ids

START: dict[str, Any] = {
    "timer": lambda me: timer.start(me, 60_000, "late"),
    "periodic timer": lambda me: timer.send_every(me, 60_000, "tick"),
    "connection": connection_ids.enter,
}


@pytest.mark.parametrize("kind", START)
def test_each_run_counts_from_a_random_start(kind: str, monkeypatch: pytest.MonkeyPatch) -> None:
    ids = []

    def main(me: Any) -> Generator[Any, Any]:
        ids.extend([START[kind](me), START[kind](me)])
        yield from ()

    for byte in (b"\x00", b"\xff"):
        monkeypatch.setattr(os, "urandom", lambda size, byte=byte: byte * size)
        assert run(main) == 0
    assert ids == [1, 2, 2**52, 2**52 + 1]
