"""The stack size and the recursion limit, configured for deep recursion.

Mesh programs often use recursion instead of loops. A Python-to-Python call uses no C stack, but a C
function that calls back into Python does. The worst case, a sort whose comparison sorts, needs
5,200 bytes per Python call.

On Linux, the main thread's stack grows on demand, up to the current resource limit or the next
mapping below it. This module raises the limit to 640 MB, of which only the used part consumes
memory. If Linux provides only a small stack (in another thread, or under a hard limit), the
recursion limit is reduced to fit it.

Every program imports this module, so it imports only modules that are already loaded.
"""

import sys
lazy import resource

_STACK = 640 << 20
# On Windows, the header of `python.exe` sets the size for all threads.
_USUAL_STACK = 2_000_000 if sys.platform == "win32" else 8 << 20
_BYTES_A_LEVEL = 5500

# From this stack size on, in bytes, only the interpreter's own check limits C recursion.
_ALL_C_CALLS = 16 << 20

# The kernel's guard gap between the stack and the next mapping, plus a margin.
_GUARD = 2 << 20


def allow_recursion(depth: int, least: int = 0) -> None:
    """Enlarge this thread's stack, and set the recursion limit to `depth` calls.

    The limit is lower if the stack cannot hold that many calls, but never below `least`."""
    room = _enlarge()
    if sys.platform == "linux" and room < _ALL_C_CALLS:
        depth = min(depth, room // _BYTES_A_LEVEL)
    sys.setrecursionlimit(max(depth, least))


def _enlarge() -> int:
    """Raise this thread's stack limit if possible, and return the usable size in bytes."""
    if sys.platform != "linux" or _in_other_thread():
        return _USUAL_STACK
    soft, hard = resource.getrlimit(resource.RLIMIT_STACK)
    stack_limit = _STACK if hard == resource.RLIM_INFINITY else min(_STACK, hard)
    if soft != resource.RLIM_INFINITY and soft < stack_limit:
        try:
            resource.setrlimit(resource.RLIMIT_STACK, (stack_limit, hard))
        except OSError, ValueError:
            stack_limit = soft
    return min(stack_limit, _room())


def _in_other_thread() -> bool:
    threading = sys.modules.get("threading")
    return threading is not None and threading.current_thread() is not threading.main_thread()


def _room() -> int:
    """Return the size to which the main thread's stack can grow before it hits another mapping."""
    below = 0
    try:
        with open("/proc/self/maps", "rb") as maps:
            for line in maps:
                _, _, end = line.partition(b" ")[0].partition(b"-")
                if line.endswith(b"[stack]\n"):
                    return int(end, 16) - below - _GUARD
                below = int(end, 16)
    except OSError:
        return _USUAL_STACK
    return _USUAL_STACK
