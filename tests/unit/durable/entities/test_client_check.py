"""The check of a client's call while the members have different builds."""

from collections.abc import Generator
from math import inf
from types import SimpleNamespace
from typing import Any

import pytest
import trio

from meshrt.cluster.clients.gateway.operations import RequestFailed
from meshrt.durable.entities import client_check
from meshrt.durable.schema.call_schema import call_schema
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.interface import Member
from tests.unit.durable.schema.programs import contract, edited, field

TYPE = "Main.CheckedTill"
SAME = """\
struct Receipt do
  cents :: Int
end

@entity service CheckedTill do
  fn init(_name :: String) = 0

  cast Sell(_receipt :: Receipt) do |total|
    total
  end
end
"""
WITHOUT_HANDLER = edited(SAME, "Sell", "Buy")
OTHER_SHAPE = edited(SAME, *field("Receipt", "tax :: Int"))
BUILDS = {1: SAME, 2: WITHOUT_HANDLER, 3: OTHER_SHAPE}


class Gateway:
    """A driver that hosts nothing. The other members have the `BUILDS` with their ids."""

    def __init__(self) -> None:
        self.members: list[Member] = []
        membership = SimpleNamespace(me=Member(9, "", ()), others=lambda: self.members)
        self.host = SimpleNamespace(membership=membership)
        self.queries = 0

    def query(self, _me: None, function: Any, _seconds: float) -> Generator[Any, Any]:
        self.queries += 1
        yield trio.run(function, None)

    def accepts(self, *ids: int) -> bool:
        self.members = [Member(id_, "", (TYPE,)) for id_ in ids]
        call = call_schema(contract(SAME), "handler", TYPE, "sell")
        assert call is not None
        arguments: Any = None, self, TYPE, SimpleNamespace(schema=call.to_json()), inf
        try:
            list(client_check.check_call(*arguments))
        except RequestFailed:
            return False
        return True


def test_result_follows_the_members(monkeypatch: pytest.MonkeyPatch) -> None:
    async def member_digests(_store: None) -> dict[int, str]:
        return BUILDS

    async def read_schema(_store: None, digest: str) -> Schema | None:
        return contract(digest) if digest else None

    monkeypatch.setattr(client_check, "member_digests", member_digests)
    monkeypatch.setattr(client_check, "read_schema", read_schema)
    gateway = Gateway()
    assert not gateway.accepts(2)
    assert gateway.accepts(1, 2) and gateway.accepts(1, 2) and gateway.queries == 2
    assert not gateway.accepts(1, 3)
    assert gateway.accepts(1)
    # The record of this member cannot be read, so its owner decides.
    assert gateway.accepts(2, 4)


def test_cache_counts_the_text_of_each_conflict(monkeypatch: pytest.MonkeyPatch) -> None:
    call = call_schema(contract(SAME), "handler", TYPE, "sell")
    assert call is not None
    text = call.to_json()
    monkeypatch.setattr(client_check, "_MAX_CACHED", 2 * len(text) + 1)
    build = client_check._Build(contract(OTHER_SHAPE))
    first = build.conflict(text)
    assert first is not None and build.conflict(text) is first
    build.conflict(f"{text} ")
    assert build.conflict(text) is not first
