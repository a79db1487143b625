"""A stopping node withdraws its clustered routes without losing a request."""

from __future__ import annotations

from collections.abc import Generator
from typing import Any
from unittest.mock import Mock

import pytest
import trio

from meshrt.durable.continuity import routes
from meshrt.values import Ok


@pytest.fixture
def api(monkeypatch: pytest.MonkeyPatch) -> Mock:
    api = Mock()
    monkeypatch.setattr(routes, "api", api)
    return api


def test_offer_lasts_until_the_peers_confirm_its_withdrawal(api: Mock) -> None:
    offer = api.whereis.return_value
    api.unregister.return_value = iter(["waiting for the peers"])
    withdrawal = routes._withdraw(Mock(), "name", offer)
    assert next(withdrawal) == "waiting for the peers"
    offer.interrupt.assert_not_called()
    assert list(withdrawal) == []
    offer.interrupt.assert_called_once()


def test_shutdown_waits_for_a_request_that_arrives_during_the_withdrawal(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    withdrawals, handling, awaited = {"withdrawal": None}, {}, []

    async def exit_of(process: str) -> None:
        awaited.append(process)
        withdrawals.clear()
        handling["late request"] = None

    monkeypatch.setattr(routes, "_withdrawals", withdrawals)
    monkeypatch.setattr(routes, "_handling", handling)
    monkeypatch.setattr(routes, "exit_of", exit_of)
    trio.run(routes._finish_requests)
    assert awaited == ["withdrawal", "late request"]


def test_node_that_stops_during_an_earlier_attempt_is_skipped(
    api: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    called = []

    def call(_me: object, node: str, *_: object) -> Generator[Any, Any, Any]:
        called.append(node)
        api.whereis.return_value.maybe_alive = False
        yield
        return Ok("response" if node == "local" else ())

    api.configure_mock(call=call, self_name=lambda: "local", nodes=lambda: ["first", "second"])
    monkeypatch.setattr(routes, "http_codec", Mock())
    monkeypatch.setattr(routes, "rank_nodes", lambda _key, nodes: [*nodes[1:], nodes[0]])
    list(routes._forward(Mock(), "handler", 1, Mock()))
    assert called == ["first", "local"]
