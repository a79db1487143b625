"""`meshc call`, inside the OS process of the tests."""

import io
import json
import signal
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from pathlib import Path
from typing import Any

import pytest

from meshc.build.cache import key_of
from meshc.cli import main
from meshc.cli.commands import call as command
from meshc.tools.values.json_results import json_of
from meshc.tools.values.json_values import value_of
from meshc.types.terms.print import show_stored
from meshrt.cluster.wire.cookie_watcher import CookieWatcher
from meshrt.durable.workflows.operations import gateway
from tests.clients.bank_nodes import BANK, COOKIE, BankNode
from tests.support.free_ports import reserved_ports
from tests.support.python_host import python_host

Call = Callable[..., tuple[int, str, str]]

_SHOP = """
@python("a_package_of_the_server.open") fn open_books() -> Int

let books :: Int = panic("a let of the server was evaluated")

type Payment do
  Cash
  Card(String, Int)
end

struct Line<T> do
  item :: T
  class :: Int = 1
end

struct Cart do
  lines :: List<Line<String>>
  payment :: Payment
  extras :: (Bytes, Json, Decimal, DateTime, Float?, Atom, Range, (), Int ! String)
  tables :: (Map<String, Bool>, Map<Int, Int>, Set<Int>, Queue<Int>, Name<Int>, Run<Int>)
end

@entity service Order do
  fn init(_number :: Int) = 0

  call Place(cart :: Cart) :: Int do |total|
    (total, books + open_books())
  end
end
"""

_CART = {
    "lines": [{"class": 2, "item": "tea"}],
    "payment": {"fields": ["visa", 3], "tag": "Card"},
    "extras": [
        *("AP8=", {"a": [1]}, 1.5, "2026-03-01T10:00:00.000Z", None, "new", [1, 4], None),
        {"fields": ["no"], "tag": "Err"},
    ],
    "tables": [{"a": True}, [[1, 2]], [3], [4, 5], "desk", {"id": "r", "workflow": "Main.pay"}],
}


@pytest.fixture(scope="module", autouse=True)
def _compile_once(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    analyses: dict[str, Any] = {}
    programs: dict[int, Any] = {}
    analyse, generate = command.analyse_program, command.program_of

    def analyse_once(inputs: Any, **options: bool) -> Any:
        key = key_of(inputs)
        return analyses.get(key) or analyses.setdefault(key, analyse(inputs, **options))

    def generate_once(analysis: Any) -> Any:
        return programs.get(id(analysis)) or programs.setdefault(id(analysis), generate(analysis))

    depth = sys.getrecursionlimit()
    with python_host(tmp_path_factory.mktemp("call")), pytest.MonkeyPatch.context() as patch:
        patch.setattr(command, "analyse_program", analyse_once)
        patch.setattr(command, "program_of", generate_once)
        yield
    sys.setrecursionlimit(depth)


@pytest.fixture
def call(capsys: pytest.CaptureFixture[str]) -> Call:
    def run(*arguments: str) -> tuple[int, str, str]:
        status = main(["call", *arguments])
        output, errors = capsys.readouterr()
        return status, output.removesuffix("\n"), errors

    return run


@pytest.fixture
def bank(call: Call, node: BankNode, monkeypatch: pytest.MonkeyPatch) -> Call:
    monkeypatch.setenv("MESH_CONNECT", node.address)
    monkeypatch.setenv("MESH_CLUSTER_COOKIE", COOKIE)
    monkeypatch.chdir(BANK)
    return call


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> str:
    path = tmp_path_factory.mktemp("shop") / "main.mpl"
    path.write_text(_SHOP)
    return str(path)


@pytest.mark.slow
def test_entity_requests_print_json(bank: Call, monkeypatch: pytest.MonkeyPatch) -> None:
    for key in ("17", '"17"'):
        assert bank("Account.deposit", key, "--id", "once", "100") == (0, "100", "")
    assert bank("Account.credit", "17", "-5") == (0, "null", "")
    assert bank("Account.credit", "17", "1000", "--after-ms", "600000") == (0, "null", "")
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(b"17\n")))
    assert bank("Main.Account.withdraw", "-", "30") == (0, '{"cents":30,"note":"paid"}', "")
    assert bank("Account.withdraw", "17", "66") == (3, '"only 65 left"', "")
    assert bank("Account.keys", "16", "1") == (0, '["17"]', "")
    assert not (BANK / ".mesh").exists()


@pytest.mark.slow
def test_exit_status_says_whether_a_failure_can_have_had_an_effect(bank: Call) -> None:
    with reserved_ports(1) as (port,):
        unreachable = "--connect", f"127.0.0.1:{port}", "--timeout-ms", "100"
        for arguments, expected, text in [
            (("Account.divide", "failing", "0"), 1, "division by zero"),
            (("Account.balance", "failing", "--cookie", "wrong"), 1, "rejected the cookie"),
            (("Account.balance", "failing", *unreachable), 1, "127.0.0.1"),
        ]:
            status, output, errors = bank(*arguments)
            assert (status, output) == (expected, "") and text in errors


@pytest.mark.slow
def test_connection_follows_the_cookie_file(
    bank: Call, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    path = tmp_path / "cookie"
    path.touch(0o600)
    path.write_text(COOKIE)
    watched: set[tuple[str, str]] = set()
    monkeypatch.setenv("MESH_CLUSTER_COOKIE_FILE", "")
    monkeypatch.setattr(CookieWatcher, "add", lambda self, _: watched.add(self.files.read()))
    assert bank("Account.balance", "rotating", "--cookie-file", str(path))[0] == 0
    assert watched == {(COOKIE, "")}


@pytest.mark.slow
def test_timeouts_leave_the_outcome_open(bank: Call, monkeypatch: pytest.MonkeyPatch) -> None:
    # The short timeouts must not apply to the connection.
    connect = command.connect
    monkeypatch.setattr(command, "connect", lambda *a, **k: connect(*a, **k | {"timeout": 60_000}))
    status, _, errors = bank("Account.slow_deposit", "slow", "1", "600000", "--timeout-ms", "100")
    assert status == 4 and "may or may not" in errors
    assert bank("grant", "waiting", "cy", "7")[0] == 0
    status, _, errors = bank("grant.result", "waiting", "--timeout-ms", "1")
    assert status == 5 and "has not finished" in errors


@pytest.mark.slow
def test_workflow_is_started_and_awaited(bank: Call) -> None:
    assert bank("grant", "g1", "di", "7") == (0, '{"id":"g1","workflow":"Main.grant"}', "")
    assert bank("refund", "r1", "7", "--wait") == (0, "7", "")
    assert bank("refund", "r2", "0", "--wait") == (3, '"nothing to refund"', "")
    assert bank("refund.result", "r1") == (0, "7", "")
    status, output, errors = bank("refund.result", "absent")
    assert (status, output) == (5, "") and "does not exist" in errors


@pytest.mark.slow
def test_timeout_applies_to_the_start_of_a_run(bank: Call, monkeypatch: pytest.MonkeyPatch) -> None:
    timeouts, exchange = [], gateway.exchange

    def record(me: Any, cluster: Any, request: Any) -> Any:
        timeouts.append(request.timeout)
        return exchange(me, cluster, request)

    monkeypatch.setattr(gateway, "exchange", record)
    assert bank("grant", "t", "fay", "7", "--timeout-ms", "70000")[0] == 0
    assert timeouts == [70]


@pytest.mark.slow
def test_named_service_takes_calls_and_casts(bank: Call) -> None:
    assert bank("Vault.put", "--name", "vault", "4") == (0, "null", "")
    assert bank("Vault.empty", "--name", "main") == (0, "[4]", "")
    status, output, _ = bank("Vault.branch", "--name", "vault", "fragile")
    assert status == 0 and json.loads(output).startswith("<bank@")
    assert bank("Vault.share", "--name", "fragile", "0")[0] == 4


@pytest.mark.slow
def test_ctrl_c_warns_that_the_request_was_sent(
    bank: Call, monkeypatch: pytest.MonkeyPatch
) -> None:
    perform = command.perform

    def interrupted(*arguments: Any) -> Any:
        with monkeypatch.context() as patch:
            patch.setattr(Future, "result", lambda *_: signal.default_int_handler(2, None))
            return perform(*arguments)

    monkeypatch.setattr(command, "perform", interrupted)
    status, _, errors = bank("Account.deposit", "interrupted", "1")
    assert status == 130 and "may still take effect" in errors


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["Order.plaec"], "Did you mean `Order.place`?"),
        (["Order"], "Did you mean `Order.keys` or `Order.place`?"),
        (["Order.place", "1"], "takes 2 arguments, not 1: Order.place(key :: Int, cart :: Cart)"),
        (["Order.place", "x", "{}"], "argument 1 (`key`) is not JSON"),
        (
            ["Order.place", "1", json.dumps(_CART | {"lines": [{"item": 5}]})],
            "argument 2 (`cart`) does not have the type Cart: $.lines[0].item: expected String",
        ),
        (["Order.place", "-", "-"], "only one argument"),
        (["Order.place", "--after-ms", "5"], "--after-ms does not apply to the entity call"),
        (["Order.place", "1", json.dumps(_CART)], "no address: set MESH_CONNECT"),
    ],
)
def test_mistake_is_a_usage_error(
    call: Call, shop: str, arguments: list[str], message: str
) -> None:
    status, output, errors = call("--project", shop, *arguments)
    assert (status, output) == (2, "") and message in errors


def test_listing_needs_no_cluster(call: Call, shop: str) -> None:
    assert call("--project", shop)[1].splitlines() == [
        "entity keys  Order.keys(after :: Option<Int>, limit :: Int) -> List<Int>",
        "entity call  Order.place(key :: Int, cart :: Cart) -> Int",
    ]


@pytest.mark.slow
def test_result_has_the_form_of_an_argument(shop: str) -> None:
    analysis = command.analyse_program(command.discover(shop), needs_main=False, is_hosted=True)
    types = command._load(analysis)
    cart = types["Main.Cart"].term(())
    value = value_of(json.dumps(_CART), show_stored(cart), types)
    assert json.loads(json_of(value, cart, types)) == _CART
