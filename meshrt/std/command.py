"""`Command`: running external programs."""

import sys
lazy import subprocess
lazy from collections.abc import Generator
lazy from subprocess import CompletedProcess
lazy from typing import Any

lazy from trio import Process, run_process, sleep

from meshrt.library.functions import mesh
from meshrt.system.decoding import decode_text
from meshrt.system.os_errors import system_text
from meshrt.system.os_strings import to_os
from meshrt.values import Err, List, Ok, Variant

__mesh_preemptible__ = True

_KILL_DELAY = 2
"""The time that a program of `Command` has to exit after SIGTERM, which it gets if the waiting
process is killed.

Limit (library, seconds): The program gets SIGKILL.
"""


def run_now(program: str, arguments: List) -> Variant:
    """Run `Command.run` in a program without processes."""
    return run_with_input_now(program, arguments, "")


@mesh(
    "Command.run",
    "(String, List<String>) -> Result<(Int, String, String), String>",
    suspends=True,
    blocking=run_now,
)
def run(me: Any, program: str, arguments: List) -> Generator[Any, Any, Variant]:
    """Run a program, wait for it to exit, and return `Ok((status, stdout, stderr))`.

    The arguments are not passed through a shell, so they need no quoting. The status after a signal
    is 128 plus the signal's number. If the calling process exits, the program is terminated.
    Returns `Err` if the program cannot start, or if its output is not UTF-8. Use
    `Command.run_bytes` for binary output.

    Example: Command.run("echo", ["a b"])  # => Ok((0, "a b\\n", ""))
    """
    return (yield from run_with_input(me, program, arguments, ""))


def run_with_input_now(program: str, arguments: List, text: str) -> Variant:
    """Run `Command.run/3` in a program without processes."""
    return _decode_output(program, run_bytes_now(program, arguments, text))


@mesh(
    "Command.run/3",
    "(String, List<String>, String) -> Result<(Int, String, String), String>",
    suspends=True,
    blocking=run_with_input_now,
)
def run_with_input(
    me: Any, program: str, arguments: List, text: str
) -> Generator[Any, Any, Variant]:
    """Run a program like `Command.run`, and write `text` to its standard input.

    Example: Command.run("sort", [], "b\\na\\n")  # => Ok((0, "a\\nb\\n", ""))
    """
    return _decode_output(program, (yield from run_bytes(me, program, arguments, text)))


def run_bytes_now(program: str, arguments: List, data: bytes | str) -> Variant:
    """Run `Command.run_bytes` in a program without processes."""
    try:
        done = subprocess.run(
            _argv(program, arguments), input=_data(data), capture_output=True, check=False
        )
    except (OSError, ValueError) as error:
        return Err(system_text(error))
    return Ok(_outcome(done))


@mesh(
    "Command.run_bytes",
    "(String, List<String>, Bytes) -> Result<(Int, Bytes, Bytes), String>",
    suspends=True,
    blocking=run_bytes_now,
)
def run_bytes(
    me: Any, program: str, arguments: List, data: bytes | str
) -> Generator[Any, Any, Variant]:
    """Run a program like `Command.run`, with binary standard input, output and error.

    Example: Command.run_bytes("cat", [], Bytes.from_list([255]))
             # => Ok((0, Bytes.from_list([255]), Bytes.from_list([])))
    """
    try:
        done = yield from me.trio(_run, _argv(program, arguments), _data(data))
    except (OSError, ValueError) as error:
        return Err(system_text(error))
    return Ok(_outcome(done))


async def _run(words: list[str], data: bytes) -> CompletedProcess[bytes]:
    return await run_process(
        words,
        stdin=data,
        capture_stdout=True,
        capture_stderr=True,
        check=False,
        deliver_cancel=_terminate,
    )


async def _terminate(process: Process) -> None:
    process.terminate()
    await sleep(_KILL_DELAY)
    process.kill()


def _argv(program: str, arguments: List) -> list[str]:
    # Windows passes a batch file to `cmd.exe`, which would execute parts of the arguments.
    if sys.platform == "win32" and program.lower().rstrip(". ").endswith((".bat", ".cmd")):
        raise ValueError(f"`{program}` needs a shell. If its arguments are trusted, run `cmd /c`")
    return [to_os(word) for word in (program, *arguments)]


def _data(data: bytes | str) -> bytes:
    return data.encode() if isinstance(data, str) else data


def _outcome(done: CompletedProcess[bytes]) -> tuple[int, bytes, bytes]:
    status = done.returncode if done.returncode >= 0 else 128 - done.returncode
    return status, done.stdout, done.stderr


def _decode_output(program: str, result: Variant) -> Variant:
    if result.__class__ is not Ok:
        return result
    status, output, errors = result._0
    try:
        return Ok((status, decode_text(output), decode_text(errors)))
    except UnicodeDecodeError:
        return Err(
            f"`{program}` exited with status {status}, but its output is not valid UTF-8. "
            "Use Command.run_bytes."
        )
