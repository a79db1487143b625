"""Named services, from a client and from a program that hosts them."""

import asyncio
import shutil
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest
import trio

from meshrt.cluster.clients.client.current import HOST_CLIENT
from meshrt.cluster.clients.client.pids import encode
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.remote import service_requests
from meshrt.cluster.terms.codec import FUNCTION
from meshrt.cluster.wire.statuses import INCOMPATIBLE
from meshrt.process.core.scheduler import scheduler
from meshrt.python import (
    IncompatibleBuild,
    MeshCallError,
    MeshPanic,
    MessagesMissed,
    NotConnected,
    connect,
    stop,
    subscribe,
)
from tests.clients import token_fuzzer
from tests.clients.bank_nodes import BANK, COOKIE, BankNode
from tests.clients.token_fuzzer import RawClient, pack
from tests.cluster.mesh_programs import Program
from tests.support.proxy import Proxy


@pytest.fixture
def vault(bank: Any) -> Iterator[Any]:
    """The module `Vault`, in a client."""
    yield bank.vault
    stop()


def kind_of_failure(request: Any, *arguments: Any, **options: Any) -> str:
    with pytest.raises(MeshCallError) as raised:
        request(*arguments, **options)
    return raised.value.kind


@pytest.mark.slow
def test_calls_and_casts_stay_in_order_without_a_scheduler(vault: Any) -> None:
    service = vault.Vault.named("vault")
    asynchronous = import_module("bank.aio.vault").Vault.named("vault")
    service.put(1)
    assert vault.Vault.named(vault.main_vault()).add(2) == 2
    asyncio.run(asynchronous.put(3))
    assert trio.run(asynchronous.add, 4) == 4
    assert vault.Vault.named("main").empty() == [1, 2, 3, 4]
    assert scheduler.token is None


@pytest.mark.slow
def test_pids_in_replies_work_through_the_gateway(vault: Any) -> None:
    service = vault.Vault.named("vault")
    branch = vault.Vault(service.branch("north"))
    branch.put(7)
    assert (vault.Vault.named("north").empty(), service.is_(branch.pid)) == ([7], False)
    service.echo().send(8)
    assert next(filter(None, (service.empty() for _ in range(10_000)))) == [8]
    vault.send_later(9)
    assert next(filter(None, (service.empty() for _ in range(10_000)))) == [9]


@pytest.mark.slow
def test_name_survives_a_restart_of_its_service(vault: Any) -> None:
    main, service = vault.Vault.named("vault"), vault.Vault.named("south")
    first = vault.Vault(main.branch("south"))
    with pytest.raises(MeshCallError, match="division by zero") as raised:
        service.share(0)
    assert (raised.value.kind, kind_of_failure(first.add, 1)) == ("Crashed", "NoProcess")
    with pytest.raises(MeshCallError, match=r"global name `south`.*Keeping a named service"):
        service.put(1, timeout=0)

    async def call_before_the_restart() -> list[Any]:
        aio = import_module("bank.aio.vault").Vault
        return await asyncio.gather(aio.named("south").add(1), aio.named("vault").branch("south"))

    assert asyncio.run(call_before_the_restart())[0] == 1


def test_casts_wait_for_room_in_the_mailbox_and_then_fail(vault: Any) -> None:
    service = vault.Vault(vault.Vault.named("vault").branch("jammed"))
    service.jam(2)
    with pytest.raises(MeshCallError, match=r"Vault\.add timed out after 20 ms\. Timeouts are in"):
        service.add(1, timeout=20)
    service.put(2)
    with pytest.raises(MeshCallError, match=r"timed out after 20 ms: the mailbox of .* is full"):
        service.put(3, timeout=20)
    assert kind_of_failure(service.put, 3, timeout=20) == "Overloaded"


def test_call_whose_reply_is_lost_is_not_repeated(vault: Any, proxy: Proxy) -> None:
    service = vault.Vault.named("vault")
    proxy.drop_answer(b"")
    assert kind_of_failure(service.add, 5) == "NoConnection"
    assert service.empty() == [5]


def test_changed_signature_is_an_incompatible_build(
    vault: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    for handler in (vault.mesh_Vault_add.handler, vault.mesh_Vault_put.__self__):
        monkeypatch.setattr(handler, "full_name", (*handler.full_name[:2], "(Float)"))
    for request in (vault.Vault.named("vault").add, vault.Vault.named("vault").put):
        with pytest.raises(IncompatibleBuild, match=r"\(Float\) does not match"):
            request(1)


def test_gateway_refuses_malformed_requests(vault: Any) -> None:
    name, handler = encode("vault"), ("Vault.Vault", "put", "(Int)")
    for operation, *arguments in (
        ("service.call", name, None, encode((1,))),
        ("service.cast", name, None, encode(())),
        ("service.cast", encode(1), handler, encode((1,))),
        ("service.cast", name, handler, encode(1)),
        ("service.cast", name, handler, b"\xc1"),
        ("service.cast", name, handler, b"\x91\x81\xff\xa9Main.Gone"),
        ("name.whereis", 1),
        ("group.publish", "a", "Int", 1),
        ("group.members", "a"),
        ("subscribe", "a", ()),
        ("subscribe", "a", "Int", ((),)),
        ("subscribe", "a", "Int", (("Main.Receipt", 1),)),
    ):
        request = Request(operation, tuple(arguments), 60, Delivery.AT_MOST_ONCE)
        assert HOST_CLIENT[None].submit(request).result().status == INCOMPATIBLE


def test_gateway_refuses_a_function_from_a_client_with_the_cookie(
    vault: Any, node: BankNode
) -> None:
    function = {FUNCTION: ["Vault.main_vault", 0, "()", "Name<Vault.Vault>", []]}
    publish = Request("group.publish", ("a", "Int", pack(function)), 60, Delivery.AT_MOST_ONCE)
    outcome = HOST_CLIENT[None].submit(publish).result()
    assert (outcome.status, "cannot read the request" in str(outcome)) == (INCOMPATIBLE, True)

    async def is_disconnected() -> bool:
        async with trio.open_nursery() as nursery:
            raw = await RawClient.open(nursery, node.address, COOKIE)
            # The function is outside of the values that the gateway decodes.
            replies = await raw.exchange(token_fuzzer.request(1, "name.whereis", function))
            nursery.cancel_scope.cancel()
        return not replies

    assert trio.run(is_disconnected)
    node.error("unknown type tag")


def test_mesh_code_in_a_client_uses_global_names(vault: Any, node: BankNode) -> None:
    assert vault.use_vault() == ([1, 2], True, True, node.name)
    for action in ("link", "monitor", "exit", "register", "spawn", "call"):
        with pytest.raises(MeshPanic, match=f"a client cannot .*{action}"):
            vault.misuse(action)
    with pytest.raises(MeshPanic, match="a client hosts no processes"):
        vault.misuse("send")


@pytest.mark.slow
def test_name_works_in_a_program_that_is_not_a_client(
    package: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    service = package.vault.Vault.named("vault")
    try:
        for request in (service.add, service.put):
            with pytest.raises(NotConnected, match=r"the name `vault`.*connect\("):
                request(1)
        package.vault.open_vaults()
        with pytest.raises(MeshCallError, match="not connected to a cluster"):
            package.vault.Vault.named("missing").add(1, timeout=0)
        service.put(1)
        assert package.vault.Vault.named(package.vault.main_vault()).empty() == [1]
        monkeypatch.setattr(service_requests, "MAX_BACKLOG", 1)
        service.jam(100)
        service.put(1)
        assert kind_of_failure(service.put, 2, timeout=0) == "Overloaded"
        assert kind_of_failure(service.add, 2) == "Overloaded"
    finally:
        stop()


@pytest.mark.slow
def test_service_on_another_node_than_the_gateway(
    vault: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "far").mkdir()
    gateway, far = BankNode(tmp_path, "gateway"), BankNode(tmp_path / "far", "far")
    try:
        connect(far.address, cookie=COOKIE, timeout=60_000)
        pid = vault.Vault.named("vault").branch("far")
        assert vault.Vault(pid).connect(gateway.name, timeout=60_000) == 0
        connect(gateway.address, cookie=COOKIE, timeout=60_000)
        service = vault.Vault.named("far")
        service.put(1)
        assert (service.add(2), vault.Vault(pid).empty()) == (2, [1, 2])
        with subscribe(vault.notes("far")) as notes:
            service.flood("far", 1, 2)
            assert notes.get(60_000) == "xx"
        with monkeypatch.context() as patch, pytest.raises(IncompatibleBuild):
            handler = vault.mesh_Vault_put.__self__
            patch.setattr(handler, "full_name", (*handler.full_name[:2], "(Float)"))
            service.put(1)
        service.jam(1)
        with pytest.raises(MeshCallError, match="timed out after 200 ms"):
            service.add(1, timeout=200)
        assert kind_of_failure(service.put, 2, timeout=500) == "Overloaded"
        with subscribe(vault.notes("far")) as notes, pytest.raises(MessagesMissed, match="far@"):
            far.kill()
            notes.get(10_000)
    finally:
        gateway.kill()
        far.kill()


_MESH_CLIENT = """
from Vault import Vault, main_vault, notes

actor subscriber() do
  receive do
    note -> println(note)
  end
end

fn main() do
  Group.join(notes("program"), spawn(subscriber))
  Node.start_client_from_env().unwrap()
  let vault = Name.whereis(main_vault()).unwrap()
  Vault.put(vault, 1)
  Group.publish(notes("program"), "hello")
end
"""


@pytest.mark.slow
def test_mesh_program_delivers_its_messages_and_exits(
    vault: Any, node: BankNode, tmp_path: Path
) -> None:
    project = shutil.copytree(BANK, tmp_path / "client")
    (project / "main.mpl").write_text(_MESH_CLIENT)
    program = Program(project, MESH_CONNECT=node.address, MESH_CLUSTER_COOKIE=COOKIE)
    assert program.end() == (0, ["hello"], "")
    assert vault.Vault.named("vault").empty() == [1]
