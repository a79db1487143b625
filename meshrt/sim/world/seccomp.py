"""A seccomp filter that fails the run when C code uses a socket or starts another program.

C extensions, ctypes and cffi raise no audit events. The filter turns their system calls into
SIGSYS (see seccomp(2)). It applies only to the simulation's thread and to the threads and OS
processes that this thread starts. Without seccomp, these calls are not detected, and the
summary of the test says so.
"""

import errno
import grp
import os
import pwd
import resource
import signal
import struct
import sys
from contextlib import suppress
from ctypes import CDLL, CFUNCTYPE, addressof, c_int, c_ulong, create_string_buffer, get_errno
from functools import cache
from typing import Final

from meshrt.sim import patches
from meshrt.sim.code.builds import BUILDS
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.results import TEST
from meshrt.sim.world import guard

# The numbers of connect, listen, sendto, sendmsg, sendmmsg, execve, execveat, wait4 and waitid.
# libc blocks SIGSYS while it creates a child. The child dies in execve, and the wait is reported.
SYSTEM_CALLS: Final = {
    ("linux", "x86_64", 8): (42, 50, 44, 46, 307, 59, 322, 61, 247),
    ("linux", "aarch64", 8): (203, 201, 206, 211, 269, 221, 281, 260, 95),
}.get((sys.platform, os.uname().machine, struct.calcsize("P")), ())

# The constants of <linux/filter.h>, <linux/seccomp.h> and <linux/prctl.h>.
_LOAD, _JUMP_IF_EQUAL, _RETURN = 0x20, 0x15, 0x06
_ALLOW, _TRAP, _MODE_FILTER = 0x7FFF0000, 0x30000, 2
_SET_SECCOMP, _SET_NO_NEW_PRIVS = 22, 38

_LIBC: Final = CDLL(None, use_errno=True)

# The packages whose C code the runtime itself loads.
_TRUSTED: Final = {
    "_cffi_backend",
    "cryptography",
    "httptools",
    "msgpack",
    *sys.stdlib_module_names,
}

# A handler of the `signal` module would run later and in the main thread. This one runs on top of
# the call, so it finds the Mesh position, and it never returns.
_HANDLER: Final = CFUNCTYPE(None, c_int)(
    lambda _signal: guard.reject("a socket or another program in C code")
)


def is_available() -> bool:
    """Return whether this computer supports the filter."""
    # A kernel with seccomp filters gets as far as reading the program at the null pointer.
    return (
        bool(SYSTEM_CALLS)
        and _LIBC.prctl(_SET_SECCOMP, c_ulong(_MODE_FILTER), None) == -1
        and get_errno() == errno.EFAULT
    )


@patches.once
def _skip_name_service_cache() -> None:
    # glibc tries to connect to nscd in the first of every 100 lookups, as in `expanduser`.
    for owner, name, owner_id in (pwd, "getpwuid", os.getuid()), (grp, "getgrgid", os.getgid()):
        patches.replace(owner, name, staticmethod(cache(getattr(owner, name))))
        with suppress(KeyError):
            getattr(owner, name)(owner_id)


def _on_load(name: object, file: object = True, *_arguments: object) -> None:
    # Among the `import` events, only that of an extension module has a file.
    if file and str(name).partition(".")[0] not in _TRUSTED and not is_available():
        sim.has_unchecked_code = True


@patches.once
def _watch_c_code() -> None:
    def on_import(*arguments: object) -> None:
        check_import(*arguments)
        _on_load(*arguments)

    check_import = guard.AUDITED["import"]
    guard.AUDITED["import"], guard.AT_IMPORT["import"] = on_import, _on_load
    guard.AUDITED["ctypes.dlopen"] = guard.AT_IMPORT["ctypes.dlopen"] = _on_load


@patches.on_start
def _install(incarnation: Incarnation) -> None:
    # The filter takes about a millisecond to install, and only Python code can call foreign C code.
    uses_python = any("meshrt.python" in build.preloaded for build in BUILDS.values())
    if incarnation.name != TEST or not uses_python or not is_available():
        return
    program = [(_LOAD, 0, 0, 0)]
    for number in SYSTEM_CALLS:
        program += [(_JUMP_IF_EQUAL, 0, 1, number), (_RETURN, 0, 0, _TRAP)]
    program.append((_RETURN, 0, 0, _ALLOW))
    code = create_string_buffer(
        b"".join(struct.pack("HBBI", *instruction) for instruction in program)
    )
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    _LIBC.signal(signal.SIGSYS, _HANDLER)
    _LIBC.prctl(_SET_NO_NEW_PRIVS, *map(c_ulong, (1, 0, 0, 0)))
    header = struct.pack("HP", len(program), addressof(code))
    if _LIBC.prctl(_SET_SECCOMP, c_ulong(_MODE_FILTER), header):
        sim.fail("internal error", f"cannot install a seccomp filter: {os.strerror(get_errno())}")
