"""Standard library functions can be preempted while they process large, hostile input.

A timer signal samples each call, as the scheduler's timer does. The tests compare the longest
interval without a safepoint with the CPU time of the whole call, so they do not depend on the speed
of the machine.
"""

import gc
import gzip
import signal
import tracemalloc
from collections.abc import Callable
from time import thread_time
from types import FrameType
from typing import Any

import pytest

from meshrt.process.scheduling import preemption
from meshrt.std import bytes as std_bytes
from meshrt.std import csv, datetime, html, json, path, regex, string, url
from meshrt.std import int as std_int
from meshrt.values import NONE, Err, List, Ok, Some
from meshrt.values.collections.chunked import CHUNK_SIZE
from tests.support.cpu_time import scaled

MILLION = 1_000_000


def longest_stall(function: Callable[..., Any], *arguments: Any) -> tuple[float, float]:
    """Return the CPU seconds of the longest stretch without a safepoint, and of the whole call."""
    safepoints = []

    def sample(_number: int, frame: FrameType | None) -> None:
        if preemption.is_safepoint(frame):
            safepoints.append(thread_time())

    previous = signal.signal(signal.SIGALRM, sample)
    gc.disable()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(preemption._state, "step", longest_stall.__code__)
        safepoints.append(thread_time())
        timer = signal.setitimer(signal.ITIMER_REAL, 0.001, 0.001)
        try:
            _result = function(*arguments)
            safepoints.append(thread_time())
        finally:
            signal.setitimer(signal.ITIMER_REAL, *timer)
            signal.signal(signal.SIGALRM, previous)
            gc.enable()
    safepoints.sort()
    return max(map(float.__sub__, safepoints[1:], safepoints, strict=False)), safepoints[
        -1
    ] - safepoints[0]


CALLS: dict[str, Callable[[], tuple[Any, ...]]] = {
    "json array": lambda: (json.get, "[" + '"ab",true,' * 200_000 + "0]", "a"),
    "json nested": lambda: (json.get, '{"a":[[' + "[1.5]," * 200_000 + "0]]}", "b"),
    "json invalid": lambda: (json.parse, "[" + "[1.5]," * 200_000),
    "json pretty": lambda: (json.pretty, List.adopt([1] * 100_000)),
    "form fields": lambda: (url.decode_query, "%&" * 50_000),
    "form value": lambda: (url.decode_query, "a=" + "%FF" * 200_000),
    "url decode": lambda: (url.decode, "%41" * 200_000),
    "url encode": lambda: (url.encode, "é" * MILLION),
    "html": lambda: (html.escape, "<&'" * MILLION),
    "split": lambda: (string.split, "ab," * 2 * MILLION, ","),
    "lines": lambda: (string.lines, "ab\n" * 2 * MILLION),
    "words": lambda: (string.words, "ab\t" * 2 * MILLION),
    "chars": lambda: (string.chars, "中" * 2 * MILLION),
    "replace": lambda: (string.replace, "a" * 4 * MILLION, "a", "bc"),
    "upper": lambda: (string.to_upper, "ΐ" * 3 * MILLION),
    "lower": lambda: (string.to_lower, "Σİ" * MILLION),
    "trim": lambda: (string.trim, " " * 2 * MILLION),
    "trim end": lambda: (string.trim_end, " " * 2 * MILLION),
    "to int": lambda: (string.to_int, " " * 2 * MILLION),
    "from base": lambda: (std_int.from_base, "0" * 4 * MILLION, 36),
    "extension": lambda: (path.extension, "." * 4 * MILLION),
    "regex escape": lambda: (regex.escape, "." * 2 * MILLION),
    "csv row": lambda: (csv.parse, "ab," * MILLION),
    "csv encode": lambda: (csv.encode, List.adopt([List.of("a", "b,")] * 100_000)),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", CALLS)
def test_a_long_call_can_be_preempted(name: str) -> None:
    call = CALLS[name]()
    # A page fault can stretch one sample. A call that cannot be preempted fails every attempt.
    attempts = (longest_stall(*call) for _ in range(5))
    assert any(stall < total / 2 for stall, total in attempts)


@pytest.mark.slow
def test_the_measurement_detects_a_single_long_call() -> None:
    stall, total = longest_stall(str.upper, "ΐ" * 3 * MILLION)
    assert stall > total / 2


def test_a_gzip_bomb_is_not_expanded() -> None:
    bomb = gzip.compress(bytes(MILLION)) * 1000
    tracemalloc.start()
    try:
        result = std_bytes.gunzip_at_most(bomb, MILLION)
        peak = tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()
    assert result == Err("gzip data expands to more than 1000000 bytes")
    assert peak < 20 * MILLION


def test_many_gzip_members_take_linear_time() -> None:
    data = gzip.compress(b"a") * 10_000 + bytes(8 * MILLION)
    start = thread_time()
    assert std_bytes.gunzip(data) == Ok(b"a" * 10_000)
    assert thread_time() - start < scaled(1.0)


def test_a_zone_name_with_many_components_is_unknown() -> None:
    assert datetime.offset(0, "a/" * 2000 + "a") is NONE


@pytest.mark.parametrize("count", [0, 1, CHUNK_SIZE - 1, CHUNK_SIZE, CHUNK_SIZE + 1, string.LONG])
def test_long_padding_is_removed_exactly(count: int) -> None:
    blanks, zeros = " " * count, "0" * count
    text = f"{blanks}a b{blanks}"
    assert string.trim(text) == "a b"
    assert string.trim_start(text) == f"a b{blanks}"
    assert string.trim_end(text) == f"{blanks}a b"
    assert string.trim(blanks + " ") == string.trim_end(blanks + " ") == ""
    assert string.to_int(f"{blanks}-{zeros}10{blanks}") == Some(-10)
    assert std_int.from_base(f"{blanks}-{zeros}10{blanks}", 2) == Some(-2)
    assert std_int.from_base(f"0{zeros}", 3) == Some(0)
    assert std_int.from_base(f"{zeros}0x1", 16) is NONE
    assert path.extension("." * count + "a.b.c") == ".c"
    assert path.extension("." * count + "a") == ""
