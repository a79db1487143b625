"""Program start-up: assembles the runtime that a program needs, and runs its `main`.

The entry module defines `__mesh_main__`. If the program uses no processes, that function is called
directly, and neither the scheduler nor Trio is imported, because start-up dominates the run time of
a short program. Other programs run under `run`, which passes the main process to `__mesh_main__`.

The scheduler knows nothing of the layers above it. This module connects it to tracing, the log's
context, mailbox warnings, the context of crashes and the admin port. It imports each of them only
if the program needs it.
"""

import os
import sys
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.system import restart_signal, settings
from meshrt.system.gc_tuning import set_collector
from meshrt.system.loading.loader import PACKAGE, start_logging
from meshrt.system.run_mode import RUN_MODE
lazy from meshrt.cluster.launcher.supervisor import launch
lazy from meshrt.process import lifecycle
lazy from meshrt.process.core.test_mode import TEST_MODE
lazy from meshrt.process.observe import log_context, mailbox_watch
lazy from meshrt.process.observe.crash_context import describe
lazy from meshrt.process.observe.readiness_wait import report_to
lazy from meshrt.process.observe.tracing import startup
lazy from meshrt.system import log
lazy from meshrt.system.crash.report import Context, check_end, exit_status, hooks, report
lazy from meshrt.system.platforms import require_posix
lazy from meshrt.system.service_manager import ServiceManager
lazy from meshrt.system.tracing_switch import is_tracing
lazy from meshrt.web.http.admin import open_port

_DEPTH = 1_000_000
"""The depth of recursion in a program that uses no processes. Tail calls do not count.

Limit (language, calls): The program panics with `stack overflow`.

Frames of compiled code use no C stack, so only memory bounds their number.
"""


def start(
    entry: str,
    *,
    uses_processes: bool,
    halt: bool = False,
    admin: bool = True,
    reload: Callable[[], bool] = lambda: True,
) -> int:
    """Import the module `entry`, run its `main`, and return the exit status.

    The status is 1 if the program cannot start or `main` returns `Err`, and 101 if `main` crashes.
    The reason is reported. The status is 130 after Ctrl-C, and `status` after `exit(status)`. Only
    a SystemExit from Python code with a non-integer code propagates.

    With `halt`, a running node does not prevent the exit: the program stops once `main` has
    returned and all actors are idle. Without `admin`, the program ignores `MESH_ADMIN`,
    `MESH_NODES` and `NOTIFY_SOCKET`. With `MESH_NODES`, the function returns in the launcher and in
    each node. The launcher calls `reload` before a rolling restart, as `launch` describes.
    """
    if not check_program_settings():
        return 1
    start_logging()
    if not uses_processes:
        sys.setrecursionlimit(_DEPTH)
        set_collector()
    manager = _take_service_manager() if admin else None
    has_started = False
    try:
        if manager and not uses_processes:
            # Without a scheduler, the program has no later point at which it could report.
            manager.ready()
            manager = None
        if admin and (nodes := settings.NODES.get()):
            require_posix("`--nodes` or MESH_NODES")
            # A program that a node starts must not launch nodes too.
            settings.NODES.unset()
            status = launch(nodes, reload, manager, uses_processes=uses_processes)
            if status is not None:
                return status
            # The launcher reports for all of its nodes.
            manager = None
        else:
            restart_signal.stop_deferring()
        main = load_main(entry)
        run_setup = getattr(sys.modules.get(PACKAGE), "__mesh_setup__", None)
        if run_setup and not TEST_MODE.is_active:
            # It may configure `logging`, through which the node also reports its workers' errors.
            run_setup()
        if uses_processes:
            return run(main, halt=halt, admin=admin, manager=manager)
        has_started = True
        result = main()
        if result is not None:
            check_end(result, None, of_main=True)
        return 0
    except KeyboardInterrupt:
        return 130
    except SystemExit as request:
        if request.code.__class__ is int:
            return request.code
        if request.code is None or not settings.is_json():
            raise
        log.report_exit(request.code)
        return 1
    except Exception as failure:
        if failure.__class__.__name__ == "BdbQuit":
            # The user has quit the debugger.
            return 1
        report(failure)
        return exit_status(failure) if has_started else 1


def _take_service_manager() -> ServiceManager | None:
    """Return the manager that `NOTIFY_SOCKET` names, and hide the variable from subprocesses."""
    if not (address := settings.NOTIFY_SOCKET.get()):
        return None
    settings.NOTIFY_SOCKET.unset()
    return ServiceManager(address)


def load_main(entry: str) -> Any:
    """Import a program and its Python packages, and return its `main`. Panics if that fails."""
    __import__(entry)
    main = sys.modules[entry].__dict__["__mesh_main__"]
    if import_python := sys.modules[entry].__dict__.get("__mesh_imports__"):
        import_python()
    return main


def check_program_settings() -> bool:
    """Return whether a Mesh program's settings are valid. Report the error or the warnings."""
    try:
        level, messages = "warning", settings.check()
    except settings.InvalidSetting as error:
        level, messages = "error", [str(error)]
    for message in messages:
        log.report_at_startup(level, message)
    return level != "error"


def check_host_settings() -> None:
    """Raise `InvalidSetting` if a Python host has an invalid setting. Log the warnings."""
    for message in settings.check():
        log.report("warning", settings.LOGGER, message)


def run(
    main: Callable[..., Any],
    *,
    halt: bool = False,
    admin: bool = False,
    manager: ServiceManager | None = None,
) -> int:
    """Run `main(process)` as process 1 until the program stops, and return the exit status.

    With `admin`, the run opens the admin port if `MESH_ADMIN` is set, and a node of the launcher
    sends heartbeats. It also tells `manager` when the program is ready and when it stops. See
    `meshrt.process.lifecycle.run` for `main`, `halt` and the status. Raises `StartupFailure` if
    tracing cannot start.
    """
    before_main = (lambda: _start_reporting(manager)) if admin else None
    status = lifecycle.run(main, halt=halt, install=_install_observers, before_main=before_main)
    if status == 0:
        # Python may still wait for threads. The launcher must not run a finished program again.
        RUN_MODE.disable_watchdog()
    return status


def _install_observers() -> None:
    hooks.describe_process = _describe_process
    if is_tracing():
        startup.install()
    if settings.LOG_FORMAT.is_set():
        log_context.install()
    if limit := settings.MAILBOX_WARN.get():
        mailbox_watch.install(limit)


def _describe_process(failure: BaseException, with_values: bool) -> tuple[Context, Context]:
    return describe(failure, with_values)


def _start_reporting(manager: ServiceManager | None) -> None:
    if address := settings.ADMIN.get():
        open_port(*address)
    RUN_MODE.start_heartbeats()
    if manager:
        report_to(manager)


def finish(status: int) -> int:
    """Flush standard output and return `status`. Exit quietly if the stream is broken."""
    try:
        sys.stdout.flush()
    except OSError, ValueError, AttributeError:
        # Python would otherwise report the same error during its shutdown.
        os._exit(status or 1)
    return status
