"""Scenarios in which a client forks while it has threads.

The fixture `run_host` runs each scenario in its own OS process. A fork of a test worker could
inherit a lock that a thread of pytest or of an earlier test holds.
"""

import asyncio
import multiprocessing
import os
import signal
import threading
import traceback
from collections.abc import Callable
from typing import Any, Final

import pytest
import trio

import meshc.importer
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.python import Inbox, MessagesMissed, connect, disconnect, stop, subscribe
from meshrt.python.calls.asyncio import by_asyncio
from meshrt.python.calls.thread import aside
from meshrt.python.hosting.inbound_calls import in_process, submit

PATIENCE: Final = 60_000


def deposit_in_two_children(bank: Any) -> None:
    def deposit() -> None:
        bank.Account.deposit("fay", 1)
        os._exit(0)

    bank.Account.deposit("fay", 1)
    children = [multiprocessing.get_context("fork").Process(target=deposit) for _ in range(2)]
    for child in children:
        child.start()
    for child in children:
        child.join()
    assert bank.Account.deposit("fay", 1) == 4


def in_child(check: Callable[[], object]) -> None:
    """Run `check` in a forked child, and fail if it raises an exception or hangs."""
    if not (child := os.fork()):
        try:
            signal.signal(signal.SIGALRM, signal.SIG_DFL)
            signal.alarm(30)
            check()
            os._exit(0)
        finally:
            traceback.print_exc()
            os._exit(1)
    assert os.waitpid(child, 0)[1] == 0


def use_threads_around_forks(bank: Any) -> None:
    def use_threads() -> None:
        in_process(bool, aside(os.getpid, tuple, bool))
        in_process(bool, Suspending(by_asyncio), lambda: asyncio.sleep(0))
        bank.transfer("jo", "kim", 1)

    def fork_again() -> None:
        use_threads()
        in_child(use_threads)
        stop()

    bank.Account.deposit("jo", 9)
    try:
        use_threads()
        in_child(fork_again)
        assert bank.transfer("jo", "kim", 1) == 4
    finally:
        stop()


def fork_before_the_process_exits(bank: Any) -> None:
    begun, forked, answered = threading.Event(), threading.Event(), threading.Event()

    def hold_process(_future: object) -> None:
        answered.set()
        forked.wait()

    try:
        submit(bool, begun.wait).add_done_callback(hold_process)
        begun.set()
        answered.wait()
        in_child(lambda: bank.transfer("lee", "max", 0))
    finally:
        forked.set()
        stop()


def fork_while_busy(bank: Any, resource: str) -> None:
    def check() -> None:
        # A new thread of the child often reuses the stack, and so the identifier, of an old one.
        assert scheduler.thread != identifier
        assert bank.Account.balance("ned") == 0
        with pytest.raises(RuntimeError, match=r"Call `meshrt\.python\.stop\(\)` before the fork"):
            bank.transfer("ned", "oz", 0)

    try:
        if resource == "process":
            _inbox = Inbox()
        else:
            in_process(bool, scheduler.at_shutdown, trio.lowlevel.checkpoint)
        identifier = scheduler.thread
        in_child(check)
    finally:
        stop()


def read_subscription_in_child(bank: Any) -> None:
    group = bank.vault.notes("fork")

    def read() -> None:
        with pytest.raises(MessagesMissed, match="forked"):
            subscription.get(PATIENCE)
        group.publish("from the child")
        assert subscription.get(PATIENCE) == "from the child"
        subscription.close()
        os._exit(0)

    with subscribe(group) as subscription:
        child = multiprocessing.get_context("fork").Process(target=read)
        child.start()
        child.join()
        assert (child.exitcode, subscription.get(PATIENCE)) == (0, "from the child")


def main(project: str, address: str, cookie: str, scenario: str, *arguments: str) -> None:
    """Connect to the node at `address`, and call the function named `scenario`."""
    bank = meshc.importer.install(project)
    connect(address, cookie=cookie, timeout=PATIENCE)
    globals()[scenario](bank, *arguments)
    disconnect()
