"""Masks that keep a kubelet from changing the machine.

Namespaces do not cover the kernel's settings or the control groups. The kubelet therefore gets
plain files in place of those settings, and read-only control groups.
"""

import os
import subprocess
from pathlib import Path
from typing import Final

from tests.support.isolation import Untested, has_route_to_outside, is_isolated

# The values that a kubelet would set.
_SETTINGS: Final = {
    Path("/proc/sys/vm/overcommit_memory"): 1,
    Path("/proc/sys/vm/panic_on_oom"): 0,
    Path("/proc/sys/kernel/panic"): 10,
    Path("/proc/sys/kernel/panic_on_oops"): 1,
    Path("/proc/sys/kernel/keys/root_maxkeys"): 1_000_000,
    Path("/proc/sys/kernel/keys/root_maxbytes"): 25_000_000,
}

_CONTROL_GROUPS: Final = Path("/sys/fs/cgroup")
_MASKS: Final = Path("/run")


def machine_state() -> dict[Path, str]:
    """Return the masked settings, and the control groups that Kubernetes could have created."""
    groups = [*_CONTROL_GROUPS.glob("k[u8][bs]*"), *_CONTROL_GROUPS.glob("*/k[u8][bs]*")]
    return {path: path.read_text() for path in _SETTINGS} | dict.fromkeys(groups, "")


def _mount(*arguments: str | Path) -> None:
    done = subprocess.run(["mount", *arguments], capture_output=True, text=True, check=False)
    if done.returncode:
        raise Untested(f"the machine denies a mount ({done.stderr.strip()})")


def apply_masks() -> None:
    """Mask the machine in the namespaces of `isolate`. Raises `Untested` unless each mask holds.

    The files of all servers are then in memory, and disappear with the namespaces.
    """
    if not is_isolated() or has_route_to_outside():
        raise Untested("the check is not in namespaces of its own")
    for path in "/run", "/var/log", "/var/lib":
        _mount("-t", "tmpfs", "-o", "mode=755", "none", path)
    mounts = [Path(line.split()[1]) for line in Path("/proc/mounts").read_text().splitlines()]
    for path in mounts:
        if path.is_relative_to(_CONTROL_GROUPS):
            _mount("-o", "remount,bind,ro", path)
            if not os.statvfs(path).f_flag & os.ST_RDONLY:
                raise Untested(f"the machine keeps {path} writable")
    for path, value in _SETTINGS.items():
        mask = _MASKS / path.name
        mask.write_text(f"{value}\n")
        _mount("--bind", mask, path)
        if not path.samefile(mask):
            raise Untested(f"the machine does not mask {path}")
    # The kubelet needs this. `unshare` has already detached these mounts from the machine's.
    _mount("--make-rshared", "/")
