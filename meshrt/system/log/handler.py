"""The runtime's handler for standard error, and the configuration of Python's `logging`.

A Mesh program gets the handler on its root logger, so Python libraries log in the same format. In
a Python host, the runtime adds no handler, and writes only the records that no handler receives.

This module is not preemptible, so no process sees a partial configuration.
"""

import logging
import sys
import threading
from collections.abc import Callable
from functools import cache
from traceback import format_exception
from typing import Any, Final

from meshrt.system.log.formats import TEXT_CONTEXT, json_line, text_line
from meshrt.system.redaction import redact
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import LEVELS, LOG, LOGGER, InvalidSetting, is_json
from meshrt.system.stdio import ERROR, queue_error_line
from meshrt.system.terminal import safe_line

CONTEXT: Final[dict[str, Callable[[], dict[str, Any]]]] = {}
"""Functions of higher layers that return fields for each record, such as `pid` and `trace_id`.

They run in the thread that logs. The key identifies the part that registered the function.
"""

_MESH: Final = logging.getLogger("mesh")


class StderrHandler(logging.Handler):
    """A handler that writes to standard error without blocking the scheduler."""

    def handle(self, record: logging.LogRecord) -> bool:
        """Emit `record` without the lock, which a thread could hold while the stream is full."""
        accepted = bool(self.filter(record))
        if accepted:
            self.emit(record)
        return accepted

    def emit(self, record: logging.LogRecord) -> None:
        """Write `record`. The runtime has already formatted its own records, as `mesh_line`."""
        queue_error_line(getattr(record, "mesh_line", None) or _format_python_record(record))


HANDLER: Final = StderrHandler()

FALLBACK: Final = logging.Logger("mesh")
"""The logger of the records that have no handler. Error trackers see only what passes a logger."""
FALLBACK.addHandler(HANDLER)


def _format_python_record(record: logging.LogRecord) -> str:
    try:
        message = redact(record.getMessage().rstrip("\n"))
    except Exception as failure:
        message = redact(f"cannot format the record at {record.pathname}: {failure!r}")
    error = record.exc_info[1] if record.exc_info else None
    stack = [*map(safe_line, "".join(format_exception(error)).splitlines())] if error else []
    level = record.levelname.lower()
    if is_json():
        fields = context() | ({"stack": stack} if stack else {})
        return json_line(level, record.name, message, fields)
    labels = {name: value for name, value in context().items() if name in TEXT_CONTEXT}
    return "\n  ".join([text_line(level, f"{record.name}: {message}", labels), *stack])


def context() -> dict[str, Any]:
    """Return the fields of `CONTEXT`, and the `file` and `line` of the innermost Mesh frame."""
    fields: dict[str, Any] = {}
    for provide in [*CONTEXT.values()]:
        fields |= provide()
    frame = sys._getframe().f_back
    while frame is not None and "__mesh__" not in frame.f_globals:
        frame = frame.f_back
    if frame is not None:
        fields |= {"file": frame.f_code.co_filename, "line": frame.f_lineno}
    return fields


@cache
def configure() -> None:
    """Apply the logging settings. Only the first call has an effect."""
    try:
        levels = LOG.get()
    except InvalidSetting as error:
        # Python code can set the variable after the check at start-up. Logging must not fail.
        levels = {}
        report_at_startup("error", str(error))
    if RUN_MODE.is_standalone:
        if all(map(_is_default_handler, logging.root.handlers)):
            logging.root.handlers[:] = [HANDLER]
            logging.root.setLevel(max(logging.root.level, levels.get("mesh", 0)))
        _MESH.setLevel(_MESH.level or logging.INFO)
        if is_json():
            _capture_python_output()
    if "mesh" in levels:
        _set_default_level(levels["mesh"])
    for name, level in levels.items():
        logging.getLogger(name).setLevel(level)
    ERROR.format = _format_fatal


def _is_default_handler(handler: logging.Handler) -> bool:
    """Return whether `handler` is the one that a library's call of `logging.warning` installs.

    That handler can block the scheduler, and shows only the first line of a crash report.
    """
    return (
        type(handler) is logging.StreamHandler
        and handler.stream is sys.stderr
        and getattr(handler.formatter, "_fmt", None) == logging.BASIC_FORMAT
    )


def set_level(level: str) -> None:
    """Set the minimum level of the runtime's loggers that have no level of their own."""
    configure()
    _set_default_level(LEVELS[level])


def _set_default_level(level: int) -> None:
    _MESH.setLevel(level)
    crashes = logging.getLogger("mesh.crash")
    if level > logging.ERROR and not crashes.level:
        # A program must not fail without a reason, unless `MESH_LOG` names this logger.
        crashes.setLevel(logging.ERROR)


@cache
def get_logger(name: str) -> logging.Logger:
    """Return a logger, after configuring `logging` if necessary."""
    configure()
    return logging.getLogger(name)


def is_enabled(logger: logging.Logger, level: int) -> bool:
    """Return whether `logger` accepts `level`. Without any configuration, the minimum is INFO."""
    if _MESH.level or logger.level or logger.hasHandlers():
        return logger.isEnabledFor(level)
    return level >= logging.INFO


def report_at_startup(level: str, text: str) -> None:
    """Write an `error` or a `warning` about the settings, as one line in the log's format.

    This does not configure `logging`, because the program's Python modules may still do that.
    """
    line = text_line(level, text, {}) if level == "warning" else text
    queue_error_line(json_line(level, LOGGER, text, {}) if is_json() else line)


def _format_fatal(text: str) -> str:
    if is_json():
        return json_line("error", "mesh.runtime", redact(text), {})
    return text_line("error", redact(text), {})


def _capture_python_output() -> None:
    """Log the warnings and uncaught exceptions that Python would print as plain text."""

    def log(message: str, error: BaseException | None) -> None:
        if not isinstance(error, SystemExit):
            logging.getLogger("mesh.crash").error("%s: %r", message, error, exc_info=error)

    logging.captureWarnings(True)
    sys.excepthook = lambda _type, error, _traceback: log("uncaught exception", error)
    threading.excepthook = lambda info: log("uncaught exception in a thread", info.exc_value)
    sys.unraisablehook = lambda info: log(info.err_msg or "exception ignored", info.exc_value)
