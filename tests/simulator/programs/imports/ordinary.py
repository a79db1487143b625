"""Ordinary Python code, which a simulation must accept."""

import contextlib
import ctypes
import grp
import importlib
import logging
import os
import pwd
import sys
import tempfile
import time
from pathlib import Path

if "WITHOUT_SECCOMP" in os.environ:
    importlib.import_module("meshrt.sim.world.seccomp").SYSTEM_CALLS = ()

SCRATCH = Path(tempfile.gettempdir(), "scratch")
HANDLER = logging.StreamHandler(sys.stdout)


class Stopwatch:
    clock = time.monotonic


def timestamps():
    assert Stopwatch().clock() < 60
    assert logging.Formatter("%(asctime)s").format(logging.makeLogRecord({})).startswith("2027")


def paths():
    assert Path("a").resolve().relative_to(Path.cwd().resolve()) == Path("a")


def owners():
    # glibc tries to reach nscd again after 100 lookups.
    for _ in range(250):
        with contextlib.suppress(KeyError):
            pwd.getpwuid(os.getuid())
        with contextlib.suppress(KeyError):
            grp.getgrgid(os.getgid())


def temporary():
    SCRATCH.write_text("")


def log():
    HANDLER.emit(logging.makeLogRecord({"msg": "logged"}))


def library():
    ctypes.CDLL(None)


def extension():
    importlib.import_module("numpy")


def run(name):
    globals()[name]()
