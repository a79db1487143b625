"""The file system: real files below the directory in which the run starts.

    machines/NAME/work  the working directory of a machine, which survives a crash
    machines/NAME/tmp   its temporary directory
    shared              the files of `Sim.shared`

A machine can read the regular files outside of this tree, but cannot change them.
"""

import os
import sys
import tempfile
from collections.abc import Callable
from contextlib import suppress
from fcntl import F_DUPFD, fcntl
from functools import cache, partial
from typing import Any, Final

from meshrt.sim import patches
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import Result
from meshrt.sim.world import guard
from meshrt.sim.world.clocks import virtualize

_WRITES: Final = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC

# The audit events that change files, with the positions of the paths among their arguments.
_CHANGES: Final = {
    **dict.fromkeys(("os.mkdir", "os.remove", "os.rmdir", "os.truncate", "shutil.rmtree"), (0,)),
    **dict.fromkeys(("os.chmod", "os.chown", "os.setxattr", "os.removexattr"), (0,)),
    **dict.fromkeys(("os.rename", "os.link"), (0, 1)),
    "os.symlink": (1,),
}

# This is above the descriptors that a run inherits, and below the limit, which is 256 on macOS.
_ALIAS_DESCRIPTOR: Final = min(900, os.sysconf("SC_OPEN_MAX") - 16)

_stat: Final = os.stat
_realpath: Final = os.path.realpath

# The paths that may be about to change, each with the virtual time of the change in nanoseconds.
_changing: Final[dict[str, int]] = {}

# The modification times that are virtual. A file with any other time has changed since it got one.
_virtual_times: Final[set[int]] = set()


def shared_path(file: str) -> str:
    """Return the path of a shared file. It is relative, so that it is the same in every run."""
    return f"../../../shared/{file}"


def is_shared(file: str | None) -> bool:
    """Return whether a result of `check_access` is a file of `Sim.shared`."""
    return file is not None and file.startswith(f"{root()}/shared/")


@cache
def root() -> str:
    """Return the directory of the run."""
    os.mkdir("shared")
    return os.getcwd()


def without_root(result: Result) -> Result:
    """Return `result` with `/sim` in place of the run's directory and of its alias."""
    return result.replacing(root(), "/sim").replacing(_alias(), "/sim")


@cache
def _alias() -> str:
    """Return a name of the run's directory that is the same in every run, if `/proc` exists."""
    if not os.path.isdir("/proc/self/fd"):
        return root()
    return f"/proc/self/fd/{fcntl(os.open(root(), os.O_RDONLY), F_DUPFD, _ALIAS_DESCRIPTOR)}"


@patches.once
def _hide_root() -> None:
    def getcwd(real: Callable[[], str] = os.getcwd) -> str:
        return f"{_alias()}/machines/{sim.current.name}/work" if sim.current else real()

    def realpath(path: Any, **options: Any) -> Any:
        real = _realpath(path, **options)
        return real.replace(root(), _alias()) if sim.current and isinstance(real, str) else real

    patches.replace(os.path, "realpath", realpath)
    virtualize(os, "getcwd", getcwd)
    virtualize(os, "getcwdb", lambda: os.fsencode(getcwd()))


@cache
def _home(name: str) -> str:
    # A machine would not be allowed to open the run's directory.
    _alias()
    home = f"{root()}/machines/{name}"
    for path in (f"{home}/work", f"{home}/tmp"):
        os.makedirs(path)
    for path in (f"{home}/work", f"{home}/tmp", f"{root()}/shared"):
        _changing[path] = int(sim.wall_time(None)) * 10**9
    return home


@patches.on_switch
def _enter(incarnation: Incarnation) -> None:
    current, sim.current = sim.current, None
    os.chdir(_home(incarnation.name) + "/work")
    sim.current = current


def check_access(path: Any, *, writes: bool) -> str | None:
    """Fail the run if the running machine may not use `path`. Return the path if it is its own."""
    if isinstance(path, int):
        if path <= 2:
            guard.reject(f"opening file descriptor {path}", "Use the streams in `sys`")
        return None
    # `realpath` would not resolve the alias in the working directory.
    real = _realpath(os.path.join(_home(sim.running.name), "work", os.fsdecode(path)))
    if f"{real}/".startswith((f"{_home(sim.running.name)}/", f"{root()}/shared/")):
        return real
    if real.startswith(root()) or (writes and real != os.devnull):
        guard.reject(
            f"{'writing' if writes else 'reading'} {os.fsdecode(path)}, which is outside the "
            "machine's working directory and `Sim.shared`",
            "Use a relative path, or one from `Sim.shared`",
        )
    if _is_volatile(real) and not guard.top_level_code()[1]:
        # A run that continues with real entropy lets the report show where two runs differ.
        reject = guard.reject_later if real in ("/dev/random", "/dev/urandom") else guard.reject
        reject(f"reading {os.fsdecode(path)}, which is not a regular file")
    return None


def _is_volatile(real: str) -> bool:
    """Return whether a resolved path is a device, a FIFO, a socket or a file of the kernel."""
    is_special = os.path.exists(real) and not (os.path.isfile(real) or os.path.isdir(real))
    return f"{real}/".startswith(("/proc/", "/sys/")) or (is_special and real != os.devnull)


def _on_open_at_import(path: Any, _mode: object, flags: int) -> None:
    name = os.devnull if isinstance(path, int) else os.fsdecode(path)
    if name != os.devnull and (flags & _WRITES or _is_volatile(_realpath(name))):
        guard.reject_import(f"{'writing' if flags & _WRITES else 'reading'} {name}")


def note_change(real: str | None) -> None:
    """Arrange for virtual modification times, if this result of `check_access` changes."""
    if real is not None:
        now = int(sim.wall_time(sim.running.machine) * 1e6) * 1000
        _changing[real] = _changing[os.path.dirname(real)] = now


def _set_virtual_times() -> None:
    """Replace the real modification times that the latest changes have left."""
    current, sim.current = sim.current, None
    while _changing:
        path, time = _changing.popitem()
        with suppress(OSError):
            if _stat(path).st_mtime_ns not in _virtual_times:
                _virtual_times.add(time)
                os.utime(path, ns=(time, time))
    sim.current = current


@cache
def identity(path: str) -> os.stat_result:
    """Return the status of an absolute path, of which only the device and the inode are current."""
    return _stat(path)


def _on_change(positions: tuple[int, ...], *arguments: Any) -> None:
    identity.cache_clear()
    _set_virtual_times()
    for position in positions:
        note_change(check_access(arguments[position], writes=True))


def _on_utime(path: Any, *_times: object) -> None:
    _set_virtual_times()
    check_access(path, writes=True)


def _on_open(path: Any, _mode: object, flags: int) -> None:
    if flags & _WRITES:
        _on_change((0,), path)
    else:
        check_access(path, writes=False)


def _with_virtual_times(stat: Callable[..., Any], *arguments: Any, **options: Any) -> Any:
    _set_virtual_times()
    return stat(*arguments, **options)


def _is_program() -> bool:
    """Return whether a machine or the top-level code of one of the project's modules is running."""
    place, is_library = guard.top_level_code()
    return sim.current is not None or (bool(place) and not is_library)


@patches.once
def _install() -> None:
    sys.dont_write_bytecode = True
    # Linux takes about 15 ms to grow the descriptor table of a process with threads, such as a run.
    fcntl(os.open(os.devnull, os.O_RDONLY), F_DUPFD, _ALIAS_DESCRIPTOR)
    sys.path[:] = map(os.path.abspath, sys.path)
    guard.AUDITED.update({event: partial(_on_change, at) for event, at in _CHANGES.items()})
    guard.AUDITED["open"] = _on_open
    guard.AT_IMPORT.update(dict.fromkeys(_CHANGES, partial(guard.reject_import, "changing a file")))
    guard.AT_IMPORT["open"] = _on_open_at_import
    guard.AT_IMPORT["sqlite3.connect"] = lambda path: _on_open_at_import(
        path, None, 0 if path == ":memory:" else _WRITES
    )
    for event in ("os.listdir", "os.scandir"):
        guard.AUDITED[event] = lambda path: check_access(path or ".", writes=False)
    guard.AUDITED["os.utime"] = _on_utime
    guard.AUDITED["os.chdir"] = lambda _path: guard.reject("changing the working directory")
    for name in ("stat", "fstat"):
        patches.replace(os, name, partial(_with_virtual_times, getattr(os, name)))
    listdir: Any = patches.replace(os, "listdir", lambda path=None: sorted(listdir(path)))
    gettempdir: Any = patches.replace(
        tempfile, "_gettempdir", lambda: "../tmp" if _is_program() else gettempdir()
    )
    names: Any = patches.replace(
        tempfile,
        "_get_candidate_names",
        lambda: names() if sim.current is None else iter(lambda: os.urandom(4).hex(), None),
    )
