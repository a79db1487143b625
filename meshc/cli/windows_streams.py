"""The standard streams of a command on Windows."""

import io
import sys
lazy import ctypes
lazy import msvcrt

assert sys.platform == "win32"

# ENABLE_VIRTUAL_TERMINAL_PROCESSING, for SetConsoleMode.
_ESCAPE_SEQUENCES = 4


def prepare_streams() -> None:
    """Make a console interpret escape sequences, and write UTF-8 to a redirected standard error."""
    if isinstance(sys.stderr, io.TextIOWrapper):
        sys.stderr.reconfigure(encoding="utf-8", errors=sys.stderr.errors)
    for stream in (sys.stdout, sys.stderr):
        if stream is not None and stream.isatty():
            handle = ctypes.c_void_p(msvcrt.get_osfhandle(stream.fileno()))
            mode = ctypes.c_ulong()
            if ctypes.windll.kernel32.GetConsoleMode(handle, ctypes.byref(mode)):
                ctypes.windll.kernel32.SetConsoleMode(handle, mode.value | _ESCAPE_SEQUENCES)
