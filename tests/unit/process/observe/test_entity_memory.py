"""Memory estimation for the states of entities."""

import json
import sys
from dataclasses import replace
from typing import Any, cast

import pytest
import trio

from meshc.cli.commands.observe import overview_lines, with_backlogs
from meshc.tools.dashboard import observe_client
from meshc.tools.dashboard.metrics import Scalar, ScalarSeries
from meshrt.cluster.admin.observe_queries import handle_query
from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.durable.entities.memory import measure_entities
from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.entities.rules.turn import Behaviour, State
from meshrt.durable.store.interface import Key, encode_key
from meshrt.process.observe import overview
from meshrt.process.observe.memory import Meter
from meshrt.process.observe.providers import PROVIDERS


def entity(name: str, key: Key, size: int) -> Activation:
    found = Activation(Behaviour(name, str, None, "String", {}), encode_key(key))
    found.state, found.size = State("x" * size, True), size
    return found


def test_one_large_entity_is_found_among_many() -> None:
    entities = [entity("Main.Cart", number, 100 + number % 7) for number in range(3000)]
    entities[1234] = entity("Main.Cart", 1234, 500_000)
    total = sum(each.size + sys.getsizeof("") for each in entities)
    cart, clock = trio.run(measure_entities, [entity("Main.Clock", None, 9), *entities], Meter(600))
    assert (cart["type"], cart["active"], len(cart["largest"])) == ("Main.Cart", 3000, 5)
    assert cart["state"] == pytest.approx(total, rel=0.02)
    assert cart["largest"][0] == {"key": "1234", "state": sys.getsizeof("x" * 500_000)}
    assert clock["largest"] == [{"key": "", "state": clock["state"]}]


def test_entity_that_is_still_loading_or_has_an_invalid_key_is_listed() -> None:
    loading = Activation(Behaviour("Main.Cart", str, None, "String", {}), b"?")
    (cart,) = trio.run(measure_entities, [loading], Meter(600))
    assert cart["largest"] == [{"key": "(invalid)", "state": 0}]


def test_overview_lists_types_keys_and_backlogs(monkeypatch: pytest.MonkeyPatch) -> None:
    entities = [entity("Main.Cart", "ann", 1 << 20)]
    monkeypatch.setattr(PROVIDERS, "measure_entities", lambda m: measure_entities(entities, m))
    monkeypatch.setattr(overview, "shares", lambda: None)
    monkeypatch.setattr(overview, "PROCESSES", {})
    # Earlier tests may have left child processes, such as a database server.
    monkeypatch.setattr("meshrt.cluster.admin.observe_queries.workers", list)
    reply = trio.run(
        handle_query, cast("Any", None), ClientServer(print), "processes", ("memory", 1), False
    )
    monkeypatch.setattr(observe_client, "query_subject", lambda *_: json.loads(reply))
    found = observe_client.query_processes("memory", 1, "a", "cookie", 1)
    metrics = [
        Scalar(
            name=name,
            kind="gauge",
            help="",
            buckets=(),
            series=(ScalarSeries(labels={"entity": "Main.Mail"}, value=value),),
        )
        for name, value in [
            ("mesh_entity_backlog_messages", 200_000),
            ("mesh_entity_backlog_age_seconds", 75.2),
            ("mesh_entity_set_aside_messages", 1),
        ]
    ]
    found = replace(found, entities=with_backlogs(found.entities or (), metrics))
    assert [" ".join(line.split()) for line in overview_lines(found, "a")][3:7] == [
        "entity active state size backlog oldest failing set aside",
        "Cart 1 1.0 MiB - - - -",
        '"ann" 1.0 MiB',
        "Mail 0 0 B 200000 75 s - 1",
    ]
