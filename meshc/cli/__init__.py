"""The `meshc` command line.

Start-up time matters most for `meshc run` of a cached program. This module recognizes that command
without argparse and without importing the compiler. `meshc.cli.arguments` handles all other command
lines, including invalid ones.
"""

import os
import sys
lazy import errno

from meshrt.system import restart_signal
from meshrt.system.settings import InvalidSetting
lazy from meshc.cli import windows_streams
lazy from meshc.cli.arguments import execute
lazy from meshc.cli.commands.run import run
lazy from meshc.reporting.reporter import Reporter, internal_error_text
lazy from meshrt.system.crash_mode import shows_tracebacks
lazy from meshrt.system.platforms import NeedsPosix
lazy from meshrt.system.stdio import is_broken_pipe

INTERRUPTED = 130


def main(argv: list[str] | None = None) -> int:
    """Run the command line `argv` (default: `sys.argv[1:]`) and return the exit status."""
    if sys.platform == "win32":
        windows_streams.prepare_streams()
    arguments = sys.argv[1:] if argv is None else argv
    if arguments[:1] == ["run"]:
        restart_signal.defer()
    try:
        plain = _plain_run(arguments)
        if plain is not None:
            return run(*plain)
        return execute(arguments)
    except KeyboardInterrupt:
        return INTERRUPTED
    except InvalidSetting as error:
        return Reporter(no_color=True).failure(str(error))
    except OSError as failure:
        return _write_error(failure)
    except Exception as error:
        return _internal_error(error)


def _write_error(failure: OSError) -> int:
    """Report a failed write, such as a full disk. Treat any other OSError as an internal error."""
    if sys.platform == "win32" and is_broken_pipe(failure):
        _discard_output()
        return 1
    if failure.errno not in (errno.ENOSPC, errno.EDQUOT, errno.EIO, errno.EFBIG):
        return _internal_error(failure)
    try:
        if sys.stdout is not None:
            sys.stdout.flush()
    except OSError:
        _discard_output()
    return Reporter(no_color=True).failure(failure.strerror or str(failure))


def _discard_output() -> None:
    """Redirect standard output to the null device, so that Python's flush at exit cannot fail."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), 1)


def _internal_error(error: Exception) -> int:
    """Report an internal compiler error in one line, or re-raise it if MESH_CRASH=full."""
    if isinstance(error, NeedsPosix):
        return Reporter(no_color=True).failure(error.message)
    if shows_tracebacks():
        raise error
    return Reporter(no_color=True).failure(internal_error_text(error))


def _plain_run(arguments: list[str]) -> tuple[str, list[str], bool] | None:
    """Parse `run [--halt] PATH [-- ARGS...]` into (path, arguments, halt), or return None."""
    if not arguments or arguments[0] != "run":
        return None
    halt = arguments[1:2] == ["--halt"]
    at = 2 if halt else 1
    path = arguments[at : at + 1]
    rest = arguments[at + 1 :]
    if not path or path[0].startswith("-") or (rest and rest[0] != "--"):
        return None
    return path[0], rest[1:], halt
