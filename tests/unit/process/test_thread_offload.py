"""Offloading of long C calls to threads, so that other processes continue to run."""

import threading
from collections.abc import Callable
from typing import Any

import pytest

from meshrt.regex import pattern
from meshrt.system.offload import OFFLOAD, make

Program = Callable[..., Any]

# The product of the pattern size and the text length makes this search run in a thread.
SEARCH = """
from meshrt.regex.pattern import Regex

def long_search():
    return Regex("(a|b)*a(a|b){300}c").is_match("ab" * 2000)
"""


@pytest.fixture
def blocked(monkeypatch: pytest.MonkeyPatch) -> tuple[threading.Event, threading.Event]:
    """Patch searches to block, and return two events: "search started" and "release the search"."""
    begun, released = threading.Event(), threading.Event()
    search = pattern.search

    def search_slowly(*arguments: Any) -> Any:
        begun.set()
        assert released.wait(30)
        return search(*arguments)

    monkeypatch.setattr(pattern, "search", search_slowly)
    return begun, released


def test_other_processes_run_during_a_long_search(
    program: Program, blocked: tuple[threading.Event, threading.Event]
) -> None:
    source = """
def other(me, boss):
    for _ in range(3):
        message = yield from receive(me)
        boss.send(message)
    released.set()

def searches(me, boss):
    boss.send("begun")
    boss.send(long_search())

def main(me):
    child = spawn(searches, me)
    log.append((yield from receive(me)))
    peer = spawn(other, me)
    for n in range(3):
        peer.send(n)
    for _ in range(4):
        log.append((yield from receive(me)))
"""
    ran = program(SEARCH + source, released=blocked[1])
    assert ran.log == ["begun", 0, 1, 2, False]
    assert ran.error == ""
    assert OFFLOAD.call is make


def test_process_can_be_killed_during_a_long_search(
    program: Program, blocked: tuple[threading.Event, threading.Event]
) -> None:
    begun, released = blocked
    source = """
def searches(me):
    long_search()
    log.append("finished")

def main(me):
    child = spawn(searches)
    me.watch(child)
    while not begun.is_set():
        yield me.yield_turn()
    child.exit(me, KILLED, linked=False)
    log.append((yield from receive(me))[3])
    released.set()
"""
    ran = program(SEARCH + source, begun=begun, released=released)
    assert ran.log == ["killed"]
    assert ran.status == 0


def test_only_long_searches_run_in_a_thread(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    threads = []
    search = pattern.search

    def recording_search(*arguments: Any) -> Any:
        threads.append(threading.current_thread())
        return search(*arguments)

    monkeypatch.setattr(pattern, "search", recording_search)
    source = """
from meshrt.std import regex
from meshrt.regex.pattern import Regex

def main(me):
    a = Regex("(a|b)*a(a|b){300}c")
    for text in ("ab", "ab" * 2000):
        log.append(regex.is_match(a, text))
        log.append(regex.replace(a, text, "-") == text)
        log.append(len(regex.split(a, text)))
"""
    ran = program(source)
    assert ran.log == [False, True, 1] * 2
    assert [thread is threading.main_thread() for thread in threads] == [True] * 3 + [False] * 3


def test_search_runs_inline_where_the_process_cannot_be_parked(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An example is a user-defined hash function that the standard library calls."""
    threads = []
    monkeypatch.setattr(pattern, "search", lambda *_: threads.append(threading.current_thread()))
    source = """
def main(me):
    exec("log.append(long_search())", {"long_search": long_search, "log": log})
"""
    assert program(SEARCH + source).log == [False]
    assert threads == [threading.main_thread()]
