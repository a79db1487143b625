"""Tests of the number of usable cores under CPU affinity and cgroup limits."""

import os

import pytest

from meshrt.system import cores
from tests.support.environment import only_variables

GROUPS, MOUNTS, TOP = "/proc/self/cgroup", "/proc/self/mountinfo", "/sys/fs/cgroup"


def version_1(directory: str, quota: int) -> dict[str, str]:
    return {
        f"{directory}/cpu.cfs_quota_us": f"{quota}\n",
        f"{directory}/cpu.cfs_period_us": "100000\n",
    }


MACHINES = {
    "no cgroups": ({}, 8),
    "version 1": (version_1(f"{TOP}/cpu", 200_000), 2),
    "version 1 without a limit": (version_1(f"{TOP}/cpu", -1), 8),
    "version 2 without a limit": ({f"{TOP}/cpu.max": "max 100000\n"}, 8),
    "limit above the affinity": ({f"{TOP}/cpu.max": "1600000 100000\n"}, 8),
    "tenth of a core": ({f"{TOP}/cpu.max": "10000 100000\n"}, 1),
    "fraction below a half": ({f"{TOP}/cpu.max": "110000 50000\n"}, 2),
    "half": ({f"{TOP}/cpu.max": "250000 100000\n"}, 3),
    "malformed files": ({f"{TOP}/cpu.max": "1 0", GROUPS: "x\n", MOUNTS: "1 2\n"}, 8),
    "smallest limit in an ancestor": (
        {
            GROUPS: "0::/a/b:c/d\n",
            f"{TOP}/a/cpu.max": "400000 100000\n",
            f"{TOP}/a/b:c/cpu.max": "300000 100000\n",
            f"{TOP}/a/b:c/d/cpu.max": "500000 100000\n",
            f"{TOP}/other/cpu.max": "100000 100000\n",
        },
        3,
    ),
    "subtree at another mount point": (
        {
            GROUPS: "3:cpuset:/other\n2:cpu,cpuacct:/docker/1/app\n0::/\n",
            MOUNTS: "9 1 0:3 /docker/1 /my\\040cpu rw shared:2 - cgroup cgroup rw,cpu,cpuacct\n"
            "8 1 0:3 /docker/2 /neighbour rw - cgroup cgroup rw,cpu,cpuacct\n",
            **version_1("/my cpu/app", 200_000),
            **version_1("/neighbour", 100_000),
        },
        2,
    ),
    "group outside of the namespace": ({GROUPS: "0::/../a\n", f"{TOP}/cpu.max": "1 1\n"}, 8),
}


@pytest.mark.parametrize(("files", "expected"), MACHINES.values(), ids=list(MACHINES))
def test_smallest_limit_applies_unless_the_variable_is_set(
    monkeypatch: pytest.MonkeyPatch, files: dict[str, str], expected: int
) -> None:
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: set(range(8)), raising=False)
    monkeypatch.setattr(cores, "read_text", lambda path: files.get(path, ""))
    with only_variables():
        assert cores.usable_cores() == expected
    with only_variables(MESH_CORES="12"):
        assert cores.usable_cores() == 12


@pytest.mark.parametrize(
    "files",
    [
        {f"{TOP}/memory/memory.limit_in_bytes": "4096\n"},
        {GROUPS: "0::/a/b\n", f"{TOP}/a/memory.max": "4096\n", f"{TOP}/a/b/memory.max": "max\n"},
    ],
)
def test_memory_follows_the_limit_of_the_cgroup(files: dict[str, str]) -> None:
    assert cores.usable_memory(lambda path: files.get(path, "")) == 4096
