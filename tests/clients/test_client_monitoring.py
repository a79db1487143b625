"""Clients in the metrics, in the dashboard's snapshot, and in the output of the commands."""

import json
import os
from argparse import Namespace
from types import SimpleNamespace
from typing import Any

import pytest
import trio

from meshc.cli.commands import cluster
from meshc.cli.commands.observe import overview_lines
from meshc.tools.dashboard.metrics import summarize
from meshc.tools.dashboard.observe_client import decode, query_processes, query_snapshot
from meshc.tools.dashboard.replies import Clients
from meshrt.cluster.admin.observe_queries import handle_query
from meshrt.cluster.clients.gateway.server import ClientStatus
from tests.clients.bank_nodes import COOKIE, BankNode


def status_of(node: BankNode, *, as_json: bool) -> str:
    options = Namespace(target=node.name, action="status", json=as_json, watch=None)
    return cluster._query_output(options, COOKIE, 60)


@pytest.mark.slow
def test_tools_show_a_connected_client(bank: Any, node: BankNode) -> None:
    bank.Account.balance("ann")
    snapshot = query_snapshot(node.name, COOKIE, 60)
    values = summarize(snapshot.metrics).values
    [client] = snapshot.clients.entries
    assert f".{os.getpid()}@" in client.name
    assert values["mesh_clients"] == snapshot.clients.total == 1
    assert values["mesh_client_requests_total"] == client.requests > 0
    overview = query_processes("mailbox", 1, node.name, COOKIE, 60)
    assert overview_lines(overview, node.name)[0].endswith(", 1 client")
    assert f"\n  {client.name}  {client.address}  " in status_of(node, as_json=False)
    assert json.loads(status_of(node, as_json=True))["clients"]["total"] == 1


def test_only_the_busiest_of_many_clients_are_listed() -> None:
    statuses = [ClientStatus(f"{n}", "", 0, n, 0, 0, 0) for n in range(10_000)]
    statuses[7] = statuses[7]._replace(queued_bytes=1)
    statuses[8] = statuses[8]._replace(open_requests=1)
    clients: Any = SimpleNamespace(statuses=lambda: statuses, connected_count=len(statuses))
    reply = trio.run(handle_query, None, clients, "clients", ("", 3), False)
    listing = decode(Clients, json.loads(reply), "a")
    assert [client.name for client in listing.entries] == ["7", "8", "9999"]
    lines = cluster._client_lines(listing)
    assert (lines[0], lines[-1], len(lines)) == ("clients: 10000", "  … 9997 more", 6)


@pytest.mark.slow
def test_process_is_found_by_the_text_of_its_typed_name() -> None:
    homes = {
        "Name<A> till": "a",
        "Name<A> desk": "b",
        "Name<B> desk": "c",
        "Name<A> x": "d",
        "x": "e",
    }
    pids = {name: SimpleNamespace(node=home) for name, home in homes.items()}
    node: Any = SimpleNamespace(name="", whereis=pids.get, names=SimpleNamespace(table=pids))

    def home_of(text: str) -> Any:
        return json.loads(trio.run(handle_query, node, node, "process", (text, 1), False))["home"]

    assert [home_of(text) for text in ("till", "Name<B> desk", "x")] == ["a", "c", "e"]
    with pytest.raises(ValueError, match="Use one of: 'Name<A> desk', 'Name<B> desk'"):
        home_of("desk")
