"""A client with a newer build than its nodes."""

from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.cluster.wire import handshake
from meshrt.durable.workflows.python import RunHandle
from meshrt.python import IncompatibleBuild, RunNotFound, connect, disconnect, subscribe
from meshrt.values.structs.workflows import Run
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.support.proxy import Proxy
from tests.support.python_host import python_host
from tests.unit.durable.schema.programs import edited, field

pytestmark = pytest.mark.slow

OLD = """\
pub struct Receipt do
  cents :: Int
end

pub struct Note do
  text :: String
end

pub type Method do
  Cash
end

@entity service Till do
  fn init(_name :: String) = 0

  call Sell(cents :: Int) :: Receipt do |total|
    (total + cents, Receipt { cents: cents })
  end

  call Echo(note :: Note, _method :: Method) :: Note do |total|
    (total, note)
  end

  call Total() :: Int do |total|
    (total, total)
  end
end

pub fn paid() -> Signal<Method> = Signal.of("paid")
pub fn sales() -> Stream<Receipt> = Stream.of("sales")

@workflow pub fn order(_method :: Method) -> Int = 1
@workflow pub fn bill(cents :: Int) -> Receipt = Receipt { cents: cents }

pub fn sell_one(name :: String) -> Int = Till.sell(name, 1).cents

fn main() do
  Node.start(Env.get("NODE", ""), Env.get("COOKIE", ""))
  Node.connect(Env.get("PEER", Node.self()))
  Till.total("warm-up")
  println("ready ${Node.self()}")
end
"""

NEW = edited(
    OLD,
    *field("Receipt", "tax :: Int"),
    *("{ cents: cents }", "{ cents: cents, tax: 0 }"),
    *field("Note", 'author :: String = ""'),
    *("  Cash\n", "  Cash\n  Card\n"),
    *("  call Total", "  call Version() :: Int do |total|\n(total, 2)\nend\n  call Total"),
    "pub fn paid",
    """\
@entity service Safe do
  fn init(_name :: String) = 0
  call Open() :: Int do |state|
    (state, state)
  end
end
@workflow pub fn audit() -> Int = 1
pub struct Event do
  text :: String
end
pub fn events() -> Group<Event> = Group.of("events")
pub fn receipts() -> Group<List<Receipt>> = Group.of("receipts")
pub fn notes() -> Group<(Note, Method)> = Group.of("notes")
pub fn refunded() -> Signal<Int> = Signal.of("refunded")
pub fn paid""",
)


def write_project(folder: Path, text: str) -> Path:
    (folder / "tills").mkdir()
    (folder / "tills/main.mpl").write_text(text)
    return folder / "tills"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("old")


@pytest.fixture(scope="module")
def old_node(folder: Path) -> Iterator[BankNode]:
    node = BankNode(folder, "old", project=write_project(folder, OLD))
    yield node
    node.kill()


@pytest.fixture(scope="module")
def shop(old_node: BankNode, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    """The new build, which a client imports after it has connected."""
    folder = tmp_path_factory.mktemp("new")
    with python_host(folder):
        connect(old_node.address, cookie=COOKIE, timeout=60_000)
        yield meshc.importer.install(write_project(folder, NEW))
        disconnect()


def refusal(call: Callable[..., object], *arguments: object) -> str:
    with pytest.raises(IncompatibleBuild, match="deploy all nodes first") as raised:
        call(*arguments)
    assert "@workflow" not in str(raised.value)
    return str(raised.value)


def test_incompatible_calls_fail_before_their_effect(shop: Any) -> None:
    assert "Receipt.tax was removed" in refusal(shop.Till.sell, "a", 5)
    assert "Till.sell was refused" in refusal(shop.sell_one, "a")
    assert "build has no such handler" in refusal(shop.Till.version, "a")
    assert "Safe.open was refused: no node" in refusal(shop.Safe.open, "a")
    assert "Workflow.start of audit was refused: no node" in refusal(shop.audit.start, "a")
    assert "Receipt.tax was removed" in refusal(shop.bill.start, "a", 5)
    assert "Receipt.tax was removed" in refusal(list, shop.bill.handle("a").read(shop.sales()))
    assert shop.Till.total("a") == 0
    with pytest.raises(RunNotFound):
        shop.bill.handle("a").status()


def test_compatible_changes_work_until_a_value_needs_the_new_build(shop: Any) -> None:
    note = shop.Note(text="hello", author="ann")
    assert shop.Till.echo("b", note, shop.Cash()) == note
    assert "cannot read the arguments" in refusal(shop.Till.echo, "b", note, shop.Card())
    assert "cannot read the arguments" in refusal(shop.order.start, "b", shop.Card())
    run = shop.order.start("b", shop.Cash())
    run.signal(shop.paid(), shop.Cash())
    assert "cannot read the arguments" in refusal(run.signal, shop.paid(), shop.Card())
    assert 'no signal "refunded" of type Int' in refusal(run.signal, shop.refunded(), 1)
    assert run.result(60_000) == 1
    retyped = RunHandle(Run("Main.order", "b", "String"), str)
    assert "the type Int instead of String" in refusal(retyped.result, 60_000)


def test_subscription_needs_its_message_type_on_the_node(shop: Any) -> None:
    assert "the node has no type Main.Event" in refusal(subscribe, shop.events())
    assert "Main.Receipt has different fields" in refusal(subscribe, shop.receipts())
    with subscribe(shop.notes()) as notes:
        message = shop.Note(text="hello", author="ann"), shop.Cash()
        shop.notes().publish(message)
        assert notes.get(60_000) == message


def test_new_connection_carries_the_schemas_again(shop: Any, old_node: BankNode) -> None:
    with closing(Proxy(old_node.port)) as proxy:
        connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE, timeout=60_000)
        assert shop.Till.total("c") == 0
        proxy.drop_answer(b"")
        assert shop.Till.total("c") == 0 and proxy.dropped_answer.is_set()
        refusal(shop.Till.sell, "c", 5)
        connect(old_node.address, cookie=COOKIE, timeout=60_000)


def test_other_protocol_version_is_incompatible(
    shop: Any, old_node: BankNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    disconnect()
    monkeypatch.setattr(handshake, "PROTOCOL_VERSION", handshake.PROTOCOL_VERSION + 1)
    with pytest.raises(IncompatibleBuild, match="Install the same version of Mesh"):
        connect(old_node.address, cookie=COOKIE, timeout=60_000)
    with pytest.raises(IncompatibleBuild, match="Install the same version of Mesh"):
        shop.Till.total("e")
    disconnect()
    monkeypatch.undo()
    connect(old_node.address, cookie=COOKIE, timeout=60_000)


def test_verdict_follows_the_members(shop: Any, old_node: BankNode, folder: Path) -> None:
    def version(key: int) -> object:
        try:
            return shop.Till.version(str(key))
        except IncompatibleBuild as error:
            return "owner" if "the owner's build has no handler" in str(error) else "gateway"

    assert version(0) == "gateway"
    new_node = BankNode(folder, "new", project=Path("tills").resolve(), PEER=old_node.name)
    try:
        # The old node passes on what only the new one can serve.
        outcomes = set()
        for key in range(20_000):
            outcomes.add(version(key))
            if outcomes >= {2, "owner"}:
                break
        assert outcomes >= {2, "owner"} and shop.Safe.open("d") == 0
        refusal(shop.Till.sell, "d", 5)
        connect(new_node.address, cookie=COOKIE, timeout=60_000)
        refusal(shop.Till.sell, "d", 5)
        old_node.process.terminate()
        old_node.process.wait(60)
        assert {version(key) for key in range(20)} == {2}
        assert shop.Till.sell("d", 5).cents == shop.Till.total("d") == 5
    finally:
        new_node.kill()
