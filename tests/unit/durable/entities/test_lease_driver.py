"""`Lease.hold` and `start_while_member` under the scheduler, with an in-process SQLite store."""

from collections.abc import Callable, Generator
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import trio

from meshrt.cluster.admin import observe_queries
from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.durable.entities import driver as drivers
from meshrt.durable.entities import lease_driver, runtime
from meshrt.durable.entities.lease_driver import hold, start_while_member
from meshrt.durable.store.opening import configured_store
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.process.api import Process, Suspending, spawn
from meshrt.process.behaviours import job
from meshrt.process.core.reason import KILLED
from meshrt.program.startup import run
from meshrt.values import Err, Ok
from tests.support.blocked_call import BlockedCall

Steps = Generator[Any, Any, Any]


@pytest.fixture(autouse=True)
def store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime, "TYPES", {})
    monkeypatch.setattr(runtime, "configured_store", lambda: SqliteStore(f"{tmp_path}/store.db"))
    # No lease expires, and a holder that fails to release its lease makes the test hang.
    monkeypatch.setenv("MESH_LEASE_MS", "10000000")


def result_of(main: Callable[[Process], Steps]) -> Any:
    results = []

    def record(me: Process) -> Steps:
        results.append((yield from main(me)))

    assert run(record) == 0
    return results[0]


def token(value: int) -> int:
    return value


def endless(observer: Process) -> Suspending:
    """Return a body that sends its process to `observer` and never returns."""

    def body(me: Process, *_token: int) -> Steps:
        observer.send(me)
        yield from me.receive()

    return Suspending(body)


def start_holder(me: Process) -> Steps:
    """Return a process that holds a lease and later sends its result, and the lease's body."""

    def holder(process: Process) -> Steps:
        me.send((yield from hold(process, "export", endless(me))))

    return spawn(holder), (yield from me.receive())


def test_result_or_panic_is_returned_and_the_lease_is_released() -> None:
    def main(me: Process) -> Steps:
        results = []
        for name, body in ("a", token), ("a", lambda _token: 1 // 0), ("a", token), ("b", token):
            results.append((yield from hold(me, name, body)))
        return results

    first, crashed, third, other = result_of(main)
    assert (first, third, other) == (Ok(1), Ok(3), Ok(1)) and "division by zero" in crashed._0


def test_body_dies_with_its_caller_before_the_next_holder_starts() -> None:
    def main(me: Process) -> Steps:
        holder, body = yield from start_holder(me)
        waiter = spawn(hold, "export", token)
        yield me.yield_turn()
        waiter.interrupt(KILLED)
        holder.interrupt(KILLED)
        return (yield from hold(me, "export", lambda token: (token, body.alive)))

    assert result_of(main) == Ok((2, False))


def test_stopping_runtime_kills_the_body_and_releases_the_lease() -> None:
    def main(me: Process) -> Steps:
        _, body = yield from start_holder(me)
        yield from me.trio(runtime.current_driver().leave)
        return (yield from me.receive()), body.alive, (yield from hold(me, "export", token))

    assert result_of(main) == (Err("lost"), False, Ok(2))


def test_next_run_of_the_program_does_not_wait() -> None:
    def exit_while_holding(me: Process) -> Steps:
        yield from start_holder(me)

    result_of(exit_while_holding)
    assert result_of(lambda me: hold(me, "export", token)) == Ok(2)
    assert result_of(lambda me: hold(me, "export", token)) == Ok(3)


def test_fenced_member_kills_its_bodies() -> None:
    def main(me: Process) -> Steps:
        yield from start_holder(me)
        driver = runtime.current_driver()
        member = driver.host.membership.me.id
        start = partial(start_while_member, me, member, "the job", is_spared=True)
        before = yield from job.wait(me, start(token, 7))

        def evicted(process: Process) -> Steps:
            yield from process.trio(driver._store.select, "DELETE FROM _mesh_store_members")
            yield from process.receive()

        during = yield from job.wait(me, start(Suspending(evicted)))
        yield from me.trio(driver.until, lambda: driver.host.membership.me.id)
        after = start(token, 7)
        return before, during, after, (yield from me.receive())

    assert result_of(main) == (Ok(7), Err("lost"), None, Err("lost"))


def views(me: Process, count: int = 3) -> Steps:
    """Wait for enough views of the store that a free lease would be released and granted."""
    driver, seen = runtime.current_driver(), []
    driver.host.on_snapshot.append(lambda: seen.append(None))
    for done in range(count):
        driver.host.wants_snapshot = True
        yield from me.trio(driver.until, lambda done=done: len(seen) > done)


def start_blocked_holder(me: Process, call: BlockedCall) -> Steps:
    """Return a process that holds a lease, and whose body is in `call`."""
    holder = spawn(hold, "export", Suspending(call.in_thread))
    yield from call.await_start(me)
    return holder


def overlaps(me: Process, call: BlockedCall) -> Steps:
    """Contend for the lease, release `call` later, and return whether the two overlapped."""
    spawn(hold, "export", lambda _token: me.send(not call.has_returned))
    yield from views(me)
    call.released.set()
    return (yield from me.receive())


def test_lease_is_kept_until_the_thread_of_a_killed_body_returns(
    monkeypatch: pytest.MonkeyPatch, capfd: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(lease_driver, "_LOG_DELAY", 0)
    call = BlockedCall()

    def main(me: Process) -> Steps:
        (yield from start_blocked_holder(me, call)).interrupt(KILLED)
        return (yield from overlaps(me, call))

    assert result_of(main) is False
    assert capfd.readouterr().err.count("the release of the lease `export` is delayed") == 1


def test_snapshot_lists_holders_and_waiters(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(observe_queries, "_SNAPSHOT_LEASES", 2)
    call = BlockedCall()

    def main(me: Process) -> Steps:
        spawn(hold, "uncontended", endless(me))
        yield from me.receive()
        holder = yield from start_blocked_holder(me, call)
        driver = runtime.current_driver()
        # An earlier holder of this name has not released it, so the next one has to wait.
        claim = (
            "INSERT INTO _mesh_store_claims (name, epoch, released) VALUES ('lease:vacant', 4, 0)"
        )
        yield from me.trio(driver._store.select, claim)
        waiters = [spawn(hold, name, token) for name in ("export", "export", "vacant")]
        yield from views(me)
        before = yield from me.trio(observe_queries._snapshot, ClientServer(print), False)
        holder.interrupt(KILLED)
        yield from views(me, 1)
        after = yield from me.trio(observe_queries._snapshot, ClientServer(print), False)
        call.released.set()
        for waiter in waiters:
            waiter.interrupt(KILLED)
        return before, after["leases"]["entries"][1]

    snapshot, releasing = result_of(main)
    vacant, held = snapshot["leases"]["entries"]
    assert snapshot["leases"]["total"] == 3
    assert (vacant["name"], vacant["holder"], vacant["waiters"]) == ("vacant", None, 1)
    assert (held["name"], held["token"], held["owner"], held["waiters"]) == ("export", 1, "", 2)
    assert [lease["holder"]["has_exited"] for lease in (held, releasing)] == [False, True]
    series = {metric["name"]: metric["series"] for metric in snapshot["metrics"]}
    assert (series["mesh_leases_held"], series["mesh_lease_waiters"]) == ([[[], 2]], [[[], 3]])


def test_drain_waits_for_the_thread_and_then_releases_the_lease(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(drivers, "_HOOKS_TIMEOUT", 30)
    call = BlockedCall()

    def main(me: Process) -> Steps:
        yield from start_blocked_holder(me, call)
        driver = runtime.current_driver()
        spawn(lambda process: process.trio(driver.leave)).at_exit(me.send)
        yield from views(me)
        is_leaving = driver.host.membership.me.leaving
        call.released.set()
        yield from me.receive()
        return is_leaving, (yield from hold(me, "export", token))

    assert result_of(main) == (False, Ok(2))


def test_thread_that_outlives_the_drain_keeps_the_lease_from_the_next_runtime(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(drivers, "_HOOKS_TIMEOUT", 0)
    call = BlockedCall()

    def main(me: Process) -> Steps:
        yield from start_blocked_holder(me, call)
        yield from me.trio(runtime.current_driver().leave)
        yield from views(me, 1)
        driver = runtime.current_driver()
        sql = "SELECT owner, released FROM _mesh_store_claims WHERE name = 'lease:export'"
        (claim,) = yield from me.trio(driver._store.select, sql)
        # Remove the wait of the successor, so that only the thread can delay it.
        yield from me.trio(driver._store.select, "DELETE FROM _mesh_store_claims")
        yield from views(me, 1)
        return *claim, (yield from overlaps(me, call))

    assert result_of(main) == (None, False, False)


def test_body_is_killed_while_the_store_hangs(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MESH_LEASE_MS", "100")

    def body(me: Process, _token: int) -> Steps:
        monkeypatch.setattr(SqliteStore, "_transact", lambda *_: trio.sleep_forever())
        yield from me.receive()

    def main(me: Process) -> Steps:
        result = yield from hold(me, "export", Suspending(body))
        runtime.current_driver().stop()
        return result

    assert result_of(main) == Err("lost")


def test_unusable_store_is_an_error(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime, "configured_store", configured_store)
    monkeypatch.setenv("MESH_STORE", f"sqlite:{tmp_path}/missing/store.db")
    assert "No such file" in result_of(lambda me: hold(me, "export", token))._0


@pytest.mark.parametrize(
    ("name", "text"),
    [("export", "already holds the lease"), ("a\0", "printable"), ("é" * 257, "514 bytes")],
    ids=["nested", "NUL", "long"],
)
def test_invalid_request_panics(name: str, text: str) -> None:
    nested = Suspending(lambda me, _token: hold(me, name, token))
    assert text in result_of(lambda me: hold(me, "export", nested))._0
