"""Namespaces without a route to the outside, for the checks that start third-party servers.

Such a server may report diagnostics or change the machine's settings. A check therefore installs
its programs, calls `isolate`, and only then starts a server. All processes in the namespaces exit
with the check, even if it is killed.
"""

import os
import shutil
import signal
import socket
import subprocess
import sys
from collections.abc import Mapping
from contextlib import suppress
from typing import Final

UNTESTED: Final = 3
"""The exit status of a check that could not run some part on this machine, and found no fault."""

_MARK: Final = "TEST_IS_ISOLATED"

# Debian has `ip` and many servers here, but not in an ordinary user's search path.
_SYSTEM_PATH: Final = "/usr/sbin:/sbin"


class Untested(Exception):
    """The machine lacks a program, or denies an operation. The message states the remedy."""


def require(packages: Mapping[str, str]) -> None:
    """Raise `Untested` unless each program exists. `packages` has its Debian package by name."""
    if _SYSTEM_PATH not in os.environ["PATH"]:
        os.environ["PATH"] += f":{_SYSTEM_PATH}"
    missing = {package for program, package in packages.items() if not shutil.which(program)}
    if missing:
        raise Untested(f"it needs the Debian packages {' '.join(sorted(missing))}")


def is_isolated() -> bool:
    """Return whether this process runs in the namespaces of `isolate`."""
    return _MARK in os.environ


def isolating_prefix() -> list[str]:
    """Return the prefix that runs a command in new namespaces, with only a loopback interface.

    Raises `Untested` if the machine denies that.
    """
    require({"unshare": "util-linux", "ip": "iproute2", "tini": "tini"})
    user = [] if os.geteuid() == 0 else ["--map-current-user", "--keep-caps"]
    kinds = ["--net", "--mount", "--pid", "--uts", "--ipc"]
    prefix = ["unshare", *user, *kinds, "--mount-proc", "--kill-child", "tini", "--"]
    prefix += ["sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    probe = subprocess.run([*prefix, "true"], capture_output=True, text=True, check=False)
    if probe.returncode:
        raise Untested(f"the machine denies new namespaces ({probe.stderr.strip()})")
    return prefix


def isolate() -> None:
    """Run this program again from its start, in new namespaces. Only that run returns from here.

    Raises `Untested` if the machine denies the namespaces.
    """
    if is_isolated():
        return
    command = [*isolating_prefix(), sys.executable, *sys.orig_argv[1:]]
    # A proxy would be unreachable, but clients would still send local requests to it.
    environment = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}
    sys.stdout.flush()
    with subprocess.Popen(command, env=environment | {_MARK: "1"}) as child:
        signal.signal(signal.SIGTERM, lambda *_: child.kill())
        # The terminal also interrupts the child, which then removes its files.
        while child.returncode is None:
            with suppress(KeyboardInterrupt):
                child.wait()
    sys.exit(child.returncode)


def has_route_to_outside() -> bool:
    """Return whether the kernel has a route to a public address. This sends no packet."""
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        return probe.connect_ex(("192.0.2.1", 9)) == 0
