"""The check that a build of `meshc run --watch` would start, before the old one is stopped."""

import errno
import os
import sys
from argparse import Namespace
from typing import NoReturn

from meshc.build.program import ENTRY_MODULE, Program
from meshc.reporting.reporter import Reporter
from meshrt.program.startup import load_main
from meshrt.system.crash.python_traceback import python_traceback
from meshrt.system.loading.loader import install, start_logging
from meshrt.values.panic import Panic
lazy from meshrt.python.exception_mapping import text_of


def preflight(program: Program, options: Namespace, edited: dict[str, bytes]) -> NoReturn:
    """Exit this fork with status 0, or report the build's problem and exit with status 1.

    `edited` has the Python files that differ from those of the running program.
    """
    # The program will show what its imports print.
    stderr = os.dup(2)
    for stream in range(3):
        os.dup2(os.open(os.devnull, os.O_RDWR), stream)
    sys.argv = [options.path, *options.program_arguments]
    lines = _syntax_error(edited) or _import_error(program)
    os.dup2(stderr, 2)
    reporter = Reporter(no_color=options.no_color)
    for at, line in enumerate(lines):
        (reporter.status if at else reporter.failure)(line)
    # An import may have started threads.
    os._exit(bool(lines))


def _syntax_error(sources: dict[str, bytes]) -> list[str]:
    for path, source in sorted(sources.items()):
        try:
            compile(source, path, "exec", dont_inherit=True)
        except (SyntaxError, ValueError, RecursionError, MemoryError) as error:
            return [f"{os.path.relpath(path)}: {type(error).__name__}: {error}"]
    return []


def _import_error(program: Program) -> list[str]:
    try:
        install(program.codes)
        start_logging()
        load_main(ENTRY_MODULE)
        # Such a `main` begins by importing the modules that it does not refer to.
        for module in program.codes if program.uses_processes else ():
            __import__(module)
    except BaseException as failure:
        text = failure.message if isinstance(failure, Panic) else text_of(failure)
        # The running program may have a port or a lock that the import needs. A failure in another
        # OS process arrives only as text.
        if not any(f"[Errno {number}]" in text for number in (errno.EADDRINUSE, errno.EAGAIN)):
            return [text, *python_traceback(failure).splitlines()]
    return []
