"""A Python program as the client of a real node."""

import asyncio
import errno
import logging
import os
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import timedelta
from importlib import import_module
from pathlib import Path
from types import FrameType, SimpleNamespace
from typing import Any, NoReturn

import pytest
import trio

from meshrt.cluster.clients.client import target
from meshrt.cluster.clients.client.current import HOST_CLIENT
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.terms.codec import MAX_ARRAY
from meshrt.cluster.terms.stored import encode_term
from meshrt.cluster.wire.cookies import local_cookie_path
from meshrt.cluster.wire.dialling import DialFailed
from meshrt.process.core.scheduler import scheduler
from meshrt.python import (
    AuthenticationFailed,
    CallRejected,
    CallUnavailable,
    ClientError,
    ClusterUnreachable,
    IdReused,
    MeshCallError,
    MeshError,
    MeshPanic,
    NotConnected,
    RunCancelled,
    RunNotFound,
    RunTimeout,
    connect,
    disconnect,
    stop,
    subscribe,
)
from tests.clients.bank_nodes import BANK, COOKIE, BankNode
from tests.support.free_ports import reserved_ports
from tests.support.proxy import Proxy

RunHost = Callable[..., None]


@pytest.mark.slow
def test_client_calls_entities_without_a_scheduler_or_a_store(bank: Any, node: BankNode) -> None:
    assert bank.Account.deposit("ann", 100) == 100
    bank.Account.credit("ann", 5)
    assert bank.Account.withdraw("ann", 30) == bank.Receipt(30, "paid")
    assert [bank.Account.deposit("ann", 1, id="once") for _ in range(2)] == [76, 76]
    with pytest.raises(MeshError, match="only 76 left"):
        bank.Account.withdraw("ann", 1000)
    with pytest.raises(MeshCallError, match="division by zero") as raised:
        bank.Account.divide("ann", 0)
    assert raised.value.kind == "Crashed"
    assert "ann" in bank.Account.keys(None, 5000)
    assert (bank.Account.host("ann"), bank.Account.peers("ann")) == (node.name, [])
    assert scheduler.token is None and not Path(".mesh").exists()


@pytest.mark.slow
def test_client_gets_more_keys_than_a_tuple_can_have(bank: Any) -> None:
    async def open_accounts() -> None:
        deposit = import_module("bank.aio").Account.deposit
        await asyncio.gather(*(deposit(f"~{n}", 1, timeout=60_000) for n in range(MAX_ARRAY + 1)))

    asyncio.run(open_accounts())
    assert len(bank.Account.keys("~", 5000)) == MAX_ARRAY + 1


@pytest.mark.slow
def test_gateway_refuses_internal_types_and_oversized_or_misshapen_requests(bank: Any) -> None:
    run, no_arguments = "@workflow Main.refund", encode_term(())
    start = "(Int)", "Int", encode_term((1,))
    for operation, *arguments in (
        ("entity.call", run, b"srun", "expire", "", encode_term((("uid",),)), None, None),
        ("entity.call", "Main.Account", b"sann", "x" * 10**5, "", no_arguments, None, None),
        ("entity.keys", "Main.Account", b"", True),
        ("workflow.change", run, "r" * 1000, "cancel", encode_term((False, "")), None),
        ("workflow.change", run, "run", "cancel", encode_term((False, "")), bytes(1000)),
        ("workflow.change", run, "run", "start", encode_term((*start, 7)), None),
        ("workflow.change", run, "run", "signal", encode_term((7, no_arguments)), None),
        ("workflow.read", run, "r" * 1000, None),
        ("workflow.stream", run, "run", "s" * 10**5, 0, 0),
        ("workflow.stream", run, "run", "s", "0", 0),
    ):
        request = Request(operation, tuple(arguments), 60, Delivery.EXACTLY_ONCE)
        assert "cannot read the request" in HOST_CLIENT[None].submit(request).result().value


def test_request_that_cannot_be_serialized_fails_alone(bank: Any) -> None:
    with subscribe(bank.vault.notes("valid")) as notes:
        with pytest.raises(MeshPanic, match="not valid Unicode"):
            bank.vault.notes("\udc80").publish("lost")
        bank.vault.notes("valid").publish("delivered")
        assert notes.get(60_000) == "delivered"


def test_client_creates_lists_and_removes_schedules(bank: Any) -> None:
    bank.grant.schedule("bonus/bob", "bob", 7, cron="0 0 29 2 *", zone="Asia/Tokyo")
    (info,) = bank.grant.schedules("", 10)
    assert (info.name, info.zone, info.due.hour) == ("bonus/bob", "Asia/Tokyo", 15)
    bank.grant.unschedule("bonus/bob")
    assert bank.grant.schedules("", 10) == []


def test_client_starts_signals_awaits_and_cancels_runs(bank: Any) -> None:
    run = bank.grant.start("grant-1", "bob", 7)
    with pytest.raises(RunTimeout, match=r"^the run has no result after 0 ms$"):
        run.result(0)
    run.signal(bank.approval(), True)
    assert (run.result(60_000), run.status().state) == (7, "Completed")
    assert run.try_signal(bank.approval(), True) is False
    other = bank.grant.start("grant-2", "bob", 7)
    assert (run.cancel(), other.cancel()) == (False, True)
    with pytest.raises(RunCancelled):
        other.result(60_000)
    with pytest.raises(RunNotFound):
        bank.grant.handle("grant-3").status()
    with pytest.raises(RunNotFound):
        bank.grant.handle("grant-3").signal(bank.approval(), True)


def test_client_finds_runs_by_their_tags(bank: Any) -> None:
    tags = {"test": "listing"}
    run = bank.grant.start("tagged", "bob", 7, priority=1, tags=tags)
    assert [listed.handle for listed in bank.grant.runs(tags=tags, failed=False)] == [run]
    assert (bank.grant.count(tags=tags), bank.grant.count(tags=tags, failed=True)) == (1, 0)
    run.resume()
    run.cancel()


def test_function_with_a_process_uses_the_client_but_not_the_store(bank: Any) -> None:
    try:
        bank.Account.deposit("cid", 9)
        assert bank.transfer("cid", "dee", 4) == 4
        with pytest.raises(MeshPanic, match="a client has no access to the store"):
            bank.hold_lease()
    finally:
        stop()


def test_threads_asyncio_and_trio_share_the_client(bank: Any) -> None:
    account = import_module("bank.aio").Account

    async def with_asyncio() -> list[int]:
        return await asyncio.gather(*(account.deposit("eve", 1) for _ in range(50)))

    with ThreadPoolExecutor(8) as pool:
        results = [*pool.map(lambda _: bank.Account.deposit("eve", 1), range(200))]
    results += [*asyncio.run(with_asyncio()), trio.run(account.deposit, "eve", 1)]
    assert sorted(results) == list(range(1, 252))


def test_calls_of_forked_children_are_not_taken_for_repetitions(run_host: RunHost) -> None:
    run_host("deposit_in_two_children")


def test_function_with_a_process_works_before_and_after_a_fork(run_host: RunHost) -> None:
    run_host("use_threads_around_forks")


def test_caller_can_fork_before_the_process_of_its_call_has_exited(run_host: RunHost) -> None:
    run_host("fork_before_the_process_exits")


@pytest.mark.parametrize("resource", ["process", "database"])
def test_child_of_a_busy_parent_can_only_call_the_cluster(run_host: RunHost, resource: str) -> None:
    run_host("fork_while_busy", resource)


@pytest.mark.slow
def test_client_works_after_a_fork_without_the_hooks_of_python(node: BankNode) -> None:
    done = subprocess.run(
        [sys.executable, Path(__file__).with_name("uwsgi_fork.py"), BANK],
        env=os.environ | {"MESH_CONNECT": f"localhost:{node.port}", "MESH_CLUSTER_COOKIE": COOKIE},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert (done.stdout, done.stderr) == ("0\n", "")


def test_call_whose_reply_is_lost_takes_effect_once(bank: Any, proxy: Proxy) -> None:
    proxy.drop_answer(b"")
    assert bank.Account.deposit("gus", 5) == 5
    assert proxy.dropped_answer.is_set() and bank.Account.balance("gus") == 5


def test_timeout_says_whether_the_call_can_have_taken_effect(bank: Any, proxy: Proxy) -> None:
    proxy.cut()
    with pytest.raises(MeshCallError) as sent:
        bank.Account.deposit("hal", 1, timeout=1)
    proxy.disconnect()
    connect(f"127.0.0.1:{proxy.port},127.0.0.1:{proxy.port}", cookie=COOKIE, wait=False)
    with pytest.raises(MeshCallError) as unsent:
        bank.Account.deposit("hal", 1, timeout=1)
    assert (sent.value.kind, unsent.value.kind) == ("Timeout", "NoProcess")
    for failure in (sent, unsent):
        failure.match(r"timed out after 1 ms.*\. Timeouts are in milliseconds, so 1 s is 1000$")
    with pytest.raises(ClusterUnreachable, match=r"^timed out after 5 ms: .* so 5 s is 5000$"):
        connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE, timeout=timedelta(milliseconds=5))


def test_timeouts_and_delays_are_milliseconds_or_timedeltas(bank: Any) -> None:
    minute = timedelta(minutes=1)
    bank.Account.credit("tim", 5, after=60 * minute, timeout=minute)
    assert bank.Account.deposit("tim", 1, timeout=minute) == 1
    assert bank.vault.Vault.named("vault").share(1, timeout=minute) == 100
    with pytest.raises(RunTimeout, match=r"no result after 2 ms\. Timeouts are in") as raised:
        bank.grant.start("tim", "tim", 1).result(timedelta(microseconds=1500))
    assert (raised.value.reason, raised.value.timeout) == ("", 2)
    with pytest.raises(TypeError, match="`after` in whole milliseconds"):
        bank.Account.credit("tim", 5, after=0.5)


def test_reused_id_has_its_own_exception(bank: Any) -> None:
    bank.Account.deposit("hugo", 1, id="first")
    with pytest.raises(IdReused):
        bank.Account.deposit("hugo", 2, id="first")
    bank.grant.start("reused", "hugo", 1)
    with pytest.raises(IdReused):
        bank.grant.start("reused", "hugo", 2)


def test_failures_to_connect_say_what_to_do(package: Any, node: BankNode) -> None:
    try:
        with pytest.raises(NotConnected, match="Pass HOST:PORT, or set MESH_CONNECT"):
            connect(cookie=COOKIE)
        with pytest.raises(NotConnected, match="Use HOST:PORT"):
            connect("shop:http", cookie=COOKIE)
        with pytest.raises(NotConnected, match=r"^the address of a node is not a URL"):
            connect("mesh://ann:password@shop:4370", cookie=COOKIE)
        with pytest.raises(TypeError, match="the cookie must be a string, not bytes"):
            connect(node.address, cookie=COOKIE.encode())  # type: ignore[arg-type]
        with pytest.raises(NotConnected, match="set MESH_CLUSTER_COOKIE"):
            connect("bank.invalid")
        with pytest.raises(AuthenticationFailed, match=r"rejected the cookie\. Pass the cookie"):
            connect(node.address, cookie="another cookie", timeout=60_000)
        with pytest.raises(AuthenticationFailed, match="rejected the cookie"):
            package.grant.handle("any").status()
        unreachable = pytest.raises(ClusterUnreachable, match=r"refused\. Check that a node is")
        with reserved_ports(1) as (port,), unreachable:
            connect(f"127.0.0.1:{port}", cookie=COOKIE, timeout=300)
        with pytest.raises(RunTimeout, match=r"refused\. Check that a node is"):
            package.grant.handle("any").result(0)
    finally:
        disconnect()


def test_address_that_has_worked_gets_no_advice_about_ports(
    node: BankNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def refuse(*_arguments: object, **_options: object) -> None:
        raise DialFailed("Connection refused")

    async def dial_twice() -> None:
        dialler = target.Dialler(target.parse_target(node.address, COOKIE))
        (await dialler.dial()).abort("done")
        monkeypatch.setattr(target, "dial", refuse)
        await dialler.dial()

    with pytest.raises(target.ConnectFailed, match=r"any more: Connection refused$"):
        trio.run(dial_twice)


def test_client_finds_the_cookie_of_a_local_cluster_that_starts_later(
    package: Any, node: BankNode, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    try:
        with pytest.raises(ClusterUnreachable, match=r"meshc run --nodes.*MESH_CLUSTER_COOKIE"):
            connect(node.address, timeout=100)
        path = Path(local_cookie_path(node.port))
        path.parent.mkdir()
        path.touch(0o600)
        path.write_text(COOKIE)
        with pytest.raises(ClusterUnreachable, match=f"running at .*these ports: {node.port}\\."):
            connect("127.0.0.1:1", timeout=100)
        connect(node.address, wait=False)
        assert package.Account.host("ivy") == node.name
        with pytest.raises(NotConnected, match="no cookie"):
            connect(f"bank.invalid:{node.port}")
    finally:
        disconnect()


def test_environment_alone_makes_a_client(
    package: Any, node: BankNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_CONNECT", node.address)
    monkeypatch.setenv("MESH_STORE", "sqlite:unused.db")
    monkeypatch.setenv("MESH_CLUSTER_COOKIE_FILE", "missing")
    with pytest.raises(NotConnected, match="cannot read cookie file"):
        package.Account.host("ida")
    monkeypatch.delenv("MESH_CLUSTER_COOKIE_FILE")
    monkeypatch.setenv("MESH_CLUSTER_COOKIE", COOKIE)
    try:
        assert package.Account.host("ida") == node.name
    finally:
        disconnect()
    assert not Path("unused.db").exists()


def test_log_handler_can_call_the_cluster(bank: Any, proxy: Proxy) -> None:
    balance: Future[int] = Future()

    class Audit(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            if record.levelno == logging.WARNING:
                balance.set_result(bank.Account.deposit("audit", 1, timeout=60_000))

    logger, handler = logging.getLogger("mesh.client"), Audit()
    logger.addHandler(handler)
    try:
        proxy.disconnect()
        assert balance.result(30) == 1
    finally:
        logger.removeHandler(handler)


def test_finalizer_in_the_thread_of_the_client_fails_instead_of_blocking_it(bank: Any) -> None:
    error: Future[Exception] = Future()

    class Cart:
        def __del__(self) -> None:
            try:
                bank.Account.deposit("cart", 1)
            except RuntimeError as failure:
                error.set_result(failure)

    class Collecting(Request):
        @property
        def due(self) -> float:
            carts.clear()
            return super().due

    carts = [Cart()]
    HOST_CLIENT[None].submit(Collecting("hello", (), 60, Delivery.REPEATABLE))
    assert "Do not call Mesh from `__del__`" in str(error.result(30))
    assert bank.Account.balance("cart") == 0


def test_signal_handler_can_make_a_call_in_the_middle_of_another(bank: Any) -> None:
    results: Future[set[object]] = Future()
    inner: set[object] = set()

    def interrupt(frame: FrameType, event: str, _argument: object) -> None:
        # A profile function runs at about the same points as a signal handler can.
        is_in_result = frame.f_back is not None and frame.f_back.f_code is Future.result.__code__
        if event == "return" and (is_in_result or frame.f_code.co_name == "_encode_other"):
            inner.add(bank.Account.padding("signal", 1))

    def call() -> None:
        sys.setprofile(interrupt)
        try:
            outer = {bank.Account.padding("signal", 2)}
            sys.setprofile(None)
            results.set_result(outer | inner)
        except Exception as error:
            results.set_exception(error)

    bank.Account.padding("signal", 0)
    threading.Thread(target=call, daemon=True).start()
    assert results.result(30) == {"x", "xx"}


def test_call_fails_while_python_is_exiting(bank: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as patch, pytest.raises(RuntimeError, match="Python is exiting"):
        patch.setattr(sys, "is_finalizing", lambda: True)
        bank.Account.balance("late")


@pytest.mark.parametrize("module", ["gevent.monkey", "eventlet.patcher"])
def test_green_threads_are_refused_with_advice(
    bank: Any, proxy: Proxy, monkeypatch: pytest.MonkeyPatch, module: str
) -> None:
    disconnect()
    patcher = SimpleNamespace(is_module_patched=bool, is_monkey_patched=bool)
    monkeypatch.setitem(sys.modules, module, patcher)
    advice = f"{module.partition('.')[0]} has replaced .* gthread"
    with pytest.raises(ClientError, match=advice):
        connect(f"127.0.0.1:{proxy.port}", cookie=COOKIE)
    with pytest.raises(CallRejected, match=advice):
        bank.Account.balance("green")
    with pytest.raises(RuntimeError, match=advice):
        bank.transfer("green", "blue", 0)


@pytest.mark.slow
def test_call_fails_if_the_thread_cannot_run_and_the_next_one_tries_again(
    bank: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    def no_thread(_thread: object) -> NoReturn:
        raise RuntimeError("can't create new thread at interpreter shutdown")

    def no_descriptor(*_arguments: object, **_options: object) -> NoReturn:
        raise OSError(errno.EMFILE, os.strerror(errno.EMFILE))

    HOST_CLIENT[None].close()
    with monkeypatch.context() as patch:
        patch.setattr(threading.Thread, "start", no_thread)
        with pytest.raises(CallRejected, match="Make the call before the program ends"):
            bank.Account.balance("limit")
    with monkeypatch.context() as patch:
        patch.setattr(trio, "run", no_descriptor)
        with pytest.raises(CallUnavailable, match="could not start: Too many open files"):
            bank.Account.balance("limit")
        with pytest.raises(RuntimeError, match="Mesh could not start"):
            bank.transfer("limit", "other", 0)
    assert bank.Account.balance("limit") == 0
