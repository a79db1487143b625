"""Mesh preserves the interpreter settings of the Python program that hosts it."""

import csv
import gc
import sys
from threading import Event

import meshrt.python
from meshrt.python.calls.thread import aside
from meshrt.python.hosting.inbound_calls import in_process, submit
from meshrt.std.csv import parse
from meshrt.values import List, Ok


def test_csv_has_its_own_field_size_limit() -> None:
    assert csv.field_size_limit() == 131_072
    assert parse("x" * 200_000) == Ok(List.of(List.of("x" * 200_000)))


def test_background_runtime_does_not_change_gc_thresholds() -> None:
    thresholds = gc.get_threshold()
    with meshrt.python.running():
        assert gc.get_threshold() == thresholds


def test_the_recursion_limit_of_the_host_is_not_lowered_or_reset() -> None:
    before = sys.getrecursionlimit()
    try:
        sys.setrecursionlimit(200_000)
        with meshrt.python.running():
            assert sys.getrecursionlimit() == 200_000
            sys.setrecursionlimit(5000)
        assert sys.getrecursionlimit() == 5000
    finally:
        sys.setrecursionlimit(before)


def test_the_switch_interval_is_restored_if_a_call_outlives_the_run() -> None:
    before, done = sys.getswitchinterval(), Event()
    try:
        with meshrt.python.running():
            submit(bool, aside(done.wait, tuple, bool))
            while sys.getswitchinterval() == before:
                in_process(bool, tuple)
        assert sys.getswitchinterval() == before
    finally:
        done.set()
