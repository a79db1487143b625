"""Tests that `Pg.listen` delivers notifications and reports every failure."""

from collections.abc import Callable
from typing import Any

import pytest

pytest.importorskip("psycopg")

from meshrt.process.api import spawn
from meshrt.process.core.reason import KILLED
from meshrt.sql.postgres.session import PostgresSession
from meshrt.std import pg
from meshrt.values import Err, List, Ok, Panic
from tests.support.postgres.databases import run
from tests.unit.sql.database_programs import printed
from tests.unit.sql.postgres_calls import InProcess

pytestmark = pytest.mark.external

LISTENERS = "FROM pg_stat_activity WHERE datname = current_database() AND query LIKE 'LISTEN%'"


def listen(me: Any, url: str, receiver: Any, wrap: Callable[..., Any] = lambda event: event) -> Any:
    result: Any = yield from pg.listen(me, url, List.of("jobs"), receiver, wrap)
    assert isinstance(result, Ok), result
    return result._0


def disconnected(me: Any, control: Any) -> Any:
    while control.exec_(f"SELECT 1 {LISTENERS}".encode()).ntuples:
        yield from me.sleep(1)


def test_a_program_receives_typed_messages(postgres: str) -> None:
    assert printed("notifications", postgres) == 'jobs: [é]\nOdd "name"; --: []\n'


def test_a_key_is_linked_with_its_listener(postgres: str) -> None:
    assert printed("key_notifications", postgres) == "true\nOk((jobs, one))\ntrue\n"


def test_notifications_arrive_in_order_and_before_the_disconnect_error(
    in_process: InProcess, postgres: str, control: Any
) -> None:
    def main(me: Any) -> Any:
        listener = yield from listen(me, postgres, me)
        run(control, "SELECT pg_notify('jobs', n::text) FROM generate_series(1, 2000) n")
        for n in range(1, 2001):
            assert (yield from me.receive()) == Ok(("jobs", str(n)))
        run(control, f"SELECT pg_terminate_backend(pid) {LISTENERS}")
        lost = yield from me.receive()
        while listener.alive:
            yield from me.sleep(1)
        return lost, list(me.mailbox)

    lost, later = in_process(main)
    assert isinstance(lost, Err)
    assert later == []


def test_a_failed_heartbeat_is_reported(
    in_process: InProcess, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    answers = [True, True, False]

    def answer(*_arguments: Any) -> Any:
        return answers.pop(0)
        yield

    def main(me: Any) -> Any:
        yield from listen(me, postgres, me)
        return (yield from me.receive())

    monkeypatch.setattr("meshrt.sql.postgres.listener._HEARTBEAT_MS", 1)
    monkeypatch.setattr(PostgresSession, "test", answer)
    assert in_process(main) == Err("the server is not responding")
    assert answers == []


@pytest.mark.parametrize("how", ["unlisten", "exit", "crash"])
def test_the_connection_closes_when_it_is_not_needed(
    in_process: InProcess, postgres: str, control: Any, how: str
) -> None:
    def main(me: Any) -> Any:
        receiver = spawn(lambda me: me.receive())
        listener = yield from listen(me, postgres, receiver)
        if how == "unlisten":
            pg.unlisten(listener)
        elif how == "exit":
            receiver.send(None)
        else:
            receiver.interrupt(KILLED)
        yield from disconnected(me, control)
        return listener.alive, receiver.alive

    assert in_process(main) == (False, how == "unlisten")


def test_a_panic_in_the_conversion_reaches_the_receiver(
    in_process: InProcess, postgres: str, control: Any
) -> None:
    def wrap(_event: Any) -> None:
        raise Panic("no such job")

    def main(me: Any) -> Any:
        me.trap_exit = True
        yield from listen(me, postgres, me, wrap)
        run(control, "NOTIFY jobs")
        return (yield from me.receive())

    assert "no such job" in in_process(main)[2]


def test_a_channel_name_is_not_truncated(in_process: InProcess, postgres: str) -> None:
    result = in_process(lambda me: pg.listen(me, postgres, List.of("é" * 32), me, lambda e: e))
    assert result == Err("Pg.listen: the name of a channel must have 1 to 63 bytes")
