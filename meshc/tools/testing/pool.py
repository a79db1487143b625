"""Parallel execution of test files, each in a worker process with captured output.

The output is printed in file order, so it looks the same as in a sequential run.
"""

import os
import pickle
import sys
import traceback
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from tempfile import TemporaryFile
from typing import IO

from meshc.reporting.reporter import Reporter, internal_error_text
from meshc.tools.testing.results import FileError, FileResult
from meshrt.system.crash_mode import shows_tracebacks


@dataclass(slots=True)
class _Work:
    """A running test file, with the temporary files for its output and its result.

    If standard output and standard error have the same destination, `out` and `err` are the same
    file, which preserves the order of writes.
    """

    file: str
    out: IO[bytes]
    err: IO[bytes]
    outcome: IO[bytes]
    has_crashed: bool = False


def in_parallel(
    run: Callable[[str], FileResult],
    report_crash: Callable[[FileResult], None],
    files: Sequence[str],
    jobs: int,
    *,
    fail_fast: bool,
) -> list[FileResult]:
    """Call `run` on each file, `jobs` at a time, and return the results in order.

    If a worker exits without a result, `report_crash` is called after its output is printed.
    With `fail_fast`, no further file is started after a failure.
    """
    waiting = list(reversed(files))
    order: list[_Work] = []
    running: dict[int, _Work] = {}
    results: dict[str, FileResult] = {}
    printed_count = 0
    while running or waiting:
        while waiting and len(running) < jobs:
            pid, work = _begin(run, waiting.pop())
            running[pid] = work
            order.append(work)
        pid, status = os.waitpid(-1, 0)
        if pid not in running:
            continue
        work = running.pop(pid)
        work.has_crashed = status != 0
        results[work.file] = result = _result(work, status)
        if fail_fast and not result.passed:
            waiting.clear()
        while printed_count < len(order) and order[printed_count].file in results:
            finished = order[printed_count]
            _show(finished)
            if finished.has_crashed:
                report_crash(results[finished.file])
            printed_count += 1
    return [results[work.file] for work in order]


def _begin(run: Callable[[str], FileResult], file: str) -> tuple[int, _Work]:
    out = TemporaryFile()  # noqa: SIM115
    err = out if _share_destination() else TemporaryFile()  # noqa: SIM115
    work = _Work(file, out, err, TemporaryFile())  # noqa: SIM115
    sys.stdout.flush()
    sys.stderr.flush()
    pid = os.fork()
    if not pid:
        status = 1
        try:
            os.dup2(work.out.fileno(), 1)
            os.dup2(work.err.fileno(), 2)
            pickle.dump(run(file), work.outcome)
            work.outcome.flush()
            sys.stdout.flush()
            sys.stderr.flush()
            status = 0
        except OSError as error:
            # If the disk is full, this message is lost. The parent still reports the exit status.
            Reporter().failure(str(error))
        except Exception as defect:
            if shows_tracebacks():
                traceback.print_exc()
            Reporter().failure(internal_error_text(defect))
        finally:
            os._exit(status)
    return pid, work


def _share_destination() -> bool:
    """Return whether standard output and standard error are the same terminal, file or pipe."""
    try:
        return os.path.samestat(os.fstat(1), os.fstat(2))
    except OSError:
        return False


def _result(work: _Work, status: int) -> FileResult:
    if status:
        code = os.waitstatus_to_exitcode(status)
        error = FileError("ENDED EARLY", f"the runner exited with status {code}")
        return FileResult(work.file, error=error)
    work.outcome.seek(0)
    result: FileResult = pickle.load(work.outcome)
    return result


def _show(work: _Work) -> None:
    streams = [(sys.stdout, work.out), (sys.stderr, work.err)]
    for stream, capture in streams[: 1 if work.out is work.err else 2]:
        capture.seek(0)
        try:
            stream.buffer.write(capture.read())
            stream.flush()
        except OSError, ValueError:
            # The stream is closed. The exit status still reports the result.
            pass
        capture.close()
    work.outcome.close()
