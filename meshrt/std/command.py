"""`Command`: other programs."""

from __future__ import annotations

from meshrt.crash_report import system_text
from meshrt.library import mesh
from meshrt.values import Err, List, Ok, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from subprocess import CompletedProcess
    from typing import Any

    from trio import Process

__mesh_preemptible__ = True

# Seconds that a program has to end by itself when the process that waits for it has been killed.
_PATIENCE = 2


def run_now(program: str, arguments: List) -> Variant:
    """`Command.run`, while all processes wait."""
    return run_with_input_now(program, arguments, "")


@mesh(
    "Command.run",
    "(String, List<String>) -> Result<(Int, String, String), String>",
    suspends=True,
    alone=run_now,
)
def run(me: Any, program: str, arguments: List) -> Generator[Any, Any, Variant]:
    """Runs another program and waits for its end: `Ok((status, output, errors))`. No shell reads
    the arguments, so there is nothing to quote. `Err` if it could not be started. The status of one
    that was ended by a signal is 128 and the signal's number. If the calling process ends, so does
    the program.

    Example: Command.run("echo", ["a  b"]) == Ok((0, "a  b\\n", ""))
    """
    return (yield from run_with_input(me, program, arguments, ""))


def run_with_input_now(program: str, arguments: List, text: str) -> Variant:
    """`Command.run/3`, while all processes wait."""
    import subprocess

    try:
        done = subprocess.run(
            _words(program, arguments), input=_data(text), capture_output=True, check=False
        )
    except (OSError, ValueError) as error:
        return Err(system_text(error))
    return Ok(_outcome(done))


@mesh(
    "Command.run/3",
    "(String, List<String>, String) -> Result<(Int, String, String), String>",
    suspends=True,
    alone=run_with_input_now,
)
def run_with_input(
    me: Any, program: str, arguments: List, text: str
) -> Generator[Any, Any, Variant]:
    """As `Command.run`, for a program that reads a text.

    Example: Command.run("sort", [], "b\\na\\n") == Ok((0, "a\\nb\\n", ""))
    """
    try:
        done = yield from me.trio(_run, _words(program, arguments), _data(text))
    except (OSError, ValueError) as error:
        return Err(system_text(error))
    return Ok(_outcome(done))


async def _run(words: list[bytes], data: bytes) -> CompletedProcess[bytes]:
    from trio import run_process

    return await run_process(
        words,
        stdin=data,
        capture_stdout=True,
        capture_stderr=True,
        check=False,
        deliver_cancel=_end,
    )


async def _end(process: Process) -> None:
    from trio import sleep

    process.terminate()
    await sleep(_PATIENCE)
    process.kill()


def _words(program: str, arguments: List) -> list[bytes]:
    return [_data(word) for word in (program, *arguments)]


def _data(text: str) -> bytes:
    return text.encode("utf-8", "replace")


def _outcome(done: CompletedProcess[bytes]) -> tuple[int, str, str]:
    status = done.returncode if done.returncode >= 0 else 128 - done.returncode
    return status, done.stdout.decode("utf-8", "replace"), done.stderr.decode("utf-8", "replace")
