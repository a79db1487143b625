"""Quiescence: the wait for the jobs and threads that outlive a process."""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

import pytest
import trio
import trio.testing

from meshrt.process.api import Process, Suspending, spawn
from meshrt.process.behaviours import job
from meshrt.process.core.quiescence import await_quiescence, is_quiescent, when_quiescent
from meshrt.process.core.reason import KILLED
from meshrt.process.core.trio_call import exit_of
from meshrt.process.scheduling import thread_offload
from meshrt.program.startup import run
from meshrt.python.calls import asyncio as asyncio_calls
from meshrt.python.calls.threaded_context_managers import run_with_manager
from meshrt.sql.sqlite.session import connect
from tests.support.blocked_call import BlockedCall, Steps


def python_call(me: Process, call: BlockedCall) -> Steps:
    return call.in_thread(me)


def file_access(me: Process, call: BlockedCall) -> Steps:
    return thread_offload.in_pool(me, call)


def sqlite_statement(me: Process, call: BlockedCall) -> Steps:
    opened: Any = yield from connect(me, ":memory:")
    yield from opened._0._worker.request(me, call)


def context_manager(me: Process, call: BlockedCall) -> Steps:
    @contextmanager
    def manager() -> Iterator[None]:
        try:
            yield
        finally:
            call()

    def body(me: Process, _value: None) -> Steps:
        call.begun.set()
        yield from me.receive()

    return run_with_manager(me, manager, lambda value: value, Suspending(body))


def asyncio_cleanup(me: Process, call: BlockedCall) -> Steps:
    async def work() -> None:
        call.begun.set()
        with suppress(asyncio.CancelledError):
            await asyncio.Event().wait()
        await asyncio.to_thread(call)

    return asyncio_calls.by_asyncio(me, work)


def trio_call_in_callback(me: Process, call: BlockedCall) -> None:
    Suspending(lambda me: me.trio(trio.to_thread.run_sync, call))()


def nested_job(me: Process, call: BlockedCall, depth: int = 3) -> Steps:
    if not depth:
        return call.in_thread(me)
    return job.wait(me, job.start(me, Suspending(nested_job), call, depth - 1))


def job_that_was_killed_earlier(me: Process, call: BlockedCall) -> Steps:
    started = job.start(me, Suspending(call.in_thread))
    yield from call.await_start(me)
    started.interrupt(KILLED)
    yield from job.wait(me, started)
    yield from me.receive()


@pytest.mark.parametrize(
    "work",
    [
        python_call,
        file_access,
        sqlite_statement,
        context_manager,
        asyncio_cleanup,
        trio_call_in_callback,
        nested_job,
        job_that_was_killed_earlier,
    ],
)
def test_killed_process_is_quiescent_only_after_its_work_has_finished(
    work: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(asyncio_calls, "_GRACE", 0)
    call, seen = BlockedCall(), []

    def main(me: Process) -> Steps:
        process = spawn(work, call)
        when_quiescent(process, lambda _process: seen.append(call.has_returned))
        yield from call.await_start(me)
        yield from me.trio(trio.testing.wait_all_tasks_blocked)
        process.interrupt(KILLED)
        yield from me.trio(exit_of, process)
        yield from me.trio(trio.testing.wait_all_tasks_blocked)
        assert not is_quiescent(process)
        call.released.set()
        yield from await_quiescence(me, process)

    assert run(main) == 0
    assert seen == [True]


def test_process_whose_work_has_finished_is_quiescent_when_it_exits() -> None:
    call, seen = BlockedCall(), []
    call.released.set()

    def work(me: Process) -> Steps:
        for each in python_call, file_access, sqlite_statement, nested_job:
            yield from each(me, call)

    def main(me: Process) -> Steps:
        process = spawn(work)
        when_quiescent(process, lambda _process: seen.append("quiescent"))
        process.at_exit(lambda _process: seen.append("exited"))
        yield from me.trio(exit_of, process)
        when_quiescent(process, lambda _process: seen.append("at once"))

    assert run(main) == 0
    assert seen == ["quiescent", "exited", "at once"]


def test_owners_of_a_job_are_listed_from_the_innermost() -> None:
    chains = []

    def descend(me: Process, depth: int) -> Steps:
        chains.append([owner.number for owner in job.owners(me)])
        if depth:
            yield from job.wait(me, job.start(me, Suspending(descend), depth - 1))

    assert run(lambda me: descend(me, 2)) == 0
    assert chains == [[], [1], [2, 1]]
