"""The simulator's rules for partitions, shrinking and file access, without a simulation."""

from itertools import permutations
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.sim.results import Fault, Options
from meshrt.sim.search.shrinking import simpler_runs
from meshrt.sim.world import files
from meshrt.sim.world.network import Cut


def test_partition_blocks_both_directions_between_its_sides() -> None:
    partition = Cut("partition", (("a", "b"),))
    blocked = {
        x + y for x, y in permutations("abc", 2) if partition.blocks(x, y, spares_test=False)
    }
    assert blocked == {"ac", "ca", "bc", "cb"}


def test_shrinking_tries_all_faults_with_the_normal_timeouts() -> None:
    faults = [Fault(number, 0, "crash", ("a",), "a", 0, 0) for number in (1, 2)]
    failed: Any = SimpleNamespace(faults=faults, timeouts=(("MESH_TICKTIME", "1"),))
    assert Options(7, frozenset({1, 2})) in simpler_runs(7, failed)


def test_machine_may_read_but_not_write_a_real_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    guard = Mock()
    monkeypatch.setattr(files, "guard", guard)
    monkeypatch.setattr(files, "sim", Mock())
    monkeypatch.setattr(files, "root", lambda: str(tmp_path))
    monkeypatch.setattr(files, "_home", lambda _name: str(tmp_path / "a"))
    files.check_access("own.txt", writes=True)
    files.check_access(__file__, writes=False)
    guard.reject.assert_not_called()
    files.check_access(__file__, writes=True)
    guard.reject.assert_called_once()
