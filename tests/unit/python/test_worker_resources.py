"""The thread pools and the unused memory of a Python worker."""

import os
import sys
from unittest.mock import Mock

import pytest

from meshrt.python.workers import resources


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({}, ["1", "1", "1"]),
        ({"MKL_NUM_THREADS": "3"}, ["1", "3", "1"]),
        ({"OMP_NUM_THREADS": "4"}, ["4", None, None]),
    ],
)
def test_thread_pools_default_to_one_thread(
    monkeypatch: pytest.MonkeyPatch, given: dict[str, str], expected: list[str | None]
) -> None:
    with monkeypatch.context() as patch:
        patch.setattr(os, "environ", variables := {**given})
        resources.limit_thread_pools()
    assert [variables.get(f"{name}_NUM_THREADS") for name in ("OMP", "MKL", "OPENBLAS")] == expected


def test_memory_is_returned_once_after_it_has_grown(monkeypatch: pytest.MonkeyPatch) -> None:
    native = Mock()
    monkeypatch.setattr(resources, "gc", native.gc)
    monkeypatch.setattr(resources, "_call_glibc", native.glibc)
    monkeypatch.setitem(sys.modules, "pyarrow", native.arrow)
    memory = Mock(return_value=100 << 20)
    trimmer = resources.Trimmer(memory)
    for megabytes, trims in (110, 0), (500, 1), (500, 1), (100, 1), (200, 2):
        memory.return_value = megabytes << 20
        trimmer.trim()
        steps = native.gc.collect, native.arrow.default_memory_pool().release_unused, native.glibc
        assert [step.call_count for step in steps] == [trims] * 3
