"""A stopping node withdraws its clustered routes without losing a request."""

from collections.abc import Generator
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.cluster.state.calls import refused_while_stopping
from meshrt.cluster.wire.messages import CallReply, CallStatus
from meshrt.durable.continuity import routes


def returned(value: object) -> CallReply:
    return CallReply(1, CallStatus.OK, value, "")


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


def test_refusal_of_a_stopping_node_does_not_count_as_an_attempt(
    api: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    def call(_me: object, node: str, *_: object) -> Generator[Any, Any, Any]:
        yield node
        return returned("response") if node == "local" else refused_while_stopping(1)

    api.configure_mock(call=call, self_name=lambda: "local", nodes=lambda: ["peer"])
    monkeypatch.setattr(routes, "http_codec", Mock())
    monkeypatch.setattr(routes, "rank_nodes", lambda _key, nodes: nodes[::-1])
    assert list(routes._forward(Mock(), "handler", 1, Mock())) == ["peer", "local"]


def test_node_that_stops_during_an_earlier_attempt_is_skipped(
    api: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    called = []

    def call(_me: object, node: str, *_: object) -> Generator[Any, Any, Any]:
        called.append(node)
        api.whereis.return_value.maybe_alive = False
        yield
        return returned("response" if node == "local" else ())

    api.configure_mock(call=call, self_name=lambda: "local", nodes=lambda: ["first", "second"])
    monkeypatch.setattr(routes, "http_codec", Mock())
    monkeypatch.setattr(routes, "rank_nodes", lambda _key, nodes: [*nodes[1:], nodes[0]])
    list(routes._forward(Mock(), "handler", 1, Mock()))
    assert called == ["first", "local"]
