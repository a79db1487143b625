"""`meshc run --pdb`, `--debug` and `--profile`: debugger and profiler support."""

import argparse
import os
import sys
from collections.abc import Callable
from typing import Any
lazy from cProfile import Profile
lazy from pstats import Stats

from meshc.cli.commands.run import AROUND
from meshc.reporting.reporter import Reporter
from meshrt.system import settings
from meshrt.system.extras import install_command
from meshrt.system.run_mode import RUN_MODE
lazy from meshrt.program.debugger import examine
lazy from meshrt.system.crash.report import EXAMINE

_PROFILE_ROWS = 10


def instrument(options: argparse.Namespace) -> bool:
    """Set up the requested debugger or profiler. On failure, report it and return False."""
    reporter = Reporter(json=options.json, no_color=options.no_color)
    if options.pdb:
        EXAMINE.append(examine)
        RUN_MODE.is_debugged = True
    elif options.debug:
        return _wait_for_debugger(int(options.debug), reporter)
    else:
        try:
            # Detect an unwritable file now, not after a long run.
            with open(options.profile, "ab"):
                pass
        except OSError as error:
            reporter.failure(f"cannot write '{options.profile}': {error.strerror}")
            return False
        AROUND.append(lambda start: _with_profiler(start, options.profile, reporter))
    return True


def _wait_for_debugger(port: int, reporter: Reporter) -> bool:
    if not settings.PYDEVD_DISABLE_FILE_VALIDATION.is_set():
        settings.PYDEVD_DISABLE_FILE_VALIDATION.set("1")
    try:
        import debugpy
    except ImportError:
        reporter.failure(f"--debug needs debugpy: {install_command('debug')}")
        return False
    try:
        host, port = debugpy.listen(("127.0.0.1", port))
    except (OSError, RuntimeError, OverflowError) as error:
        reporter.failure(f"cannot listen on port {port}: {error}")
        return False
    reporter.status(f"Waiting for a debugger at {host}:{port}")
    debugpy.wait_for_client()
    return True


def _with_profiler(start: Callable[..., int], file: str, reporter: Reporter) -> Callable[..., int]:
    def run(*arguments: Any, **options: Any) -> int:
        profile = Profile()
        try:
            return profile.runcall(start, *arguments, **options)
        finally:
            profile.dump_stats(file)
            for line in _slowest(profile):
                reporter.status(line)
            reporter.status(f"Full profile: {os.path.basename(sys.executable)} -m pstats {file}")

    return run


def _slowest(profile: Any) -> list[str]:
    """Format a table of the Mesh functions with the highest self time."""
    stats: dict[Any, tuple[int, int, float, float, Any]] = Stats(profile).stats  # type: ignore[attr-defined]
    mesh_stats = [(key, value) for key, value in stats.items() if key[0].endswith(".mpl")]
    mesh_stats.sort(key=lambda item: -item[1][2])
    lines = ["  self s total s    calls"]
    for (path, line, name), (_, calls, inside, total, _) in mesh_stats[:_PROFILE_ROWS]:
        lines.append(f"{inside:8.3f}{total:8.3f}{calls:9}  {name} {path}:{line}")
    return lines
