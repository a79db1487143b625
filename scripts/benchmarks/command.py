"""CPU time and peak memory of a subprocess."""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


def seconds(command: list[str]) -> float:
    """Run a command and return its user plus system CPU time. Exit if it fails.

    For a CPU-bound command on an idle machine, this equals the wall-clock time.
    """
    return usage(command)[0]


def usage(command: list[str]) -> tuple[float, int]:
    """Run a command and return its CPU seconds and its peak resident memory in bytes."""
    process = subprocess.Popen(
        command, cwd=ROOT, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    )
    _, status, used = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != 0:
        sys.exit(f"{' '.join(command)} exited with status {process.returncode}")
    return used.ru_utime + used.ru_stime, used.ru_maxrss * (1 if sys.platform == "darwin" else 1024)
