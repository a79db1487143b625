"""The spans of SQL statements, by OpenTelemetry's semantic conventions for database clients."""

import re
from typing import Final

from meshrt.process.api import Process
from meshrt.process.observe.tracing.spans import CLIENT, CURRENT, Span, run_in
from meshrt.sql.instrument import INSTRUMENTS, Steps
from meshrt.values import Err
from meshrt.values.preemption_marks import preemptible_in_callback

_OPERATION: Final = re.compile(r"\s*([A-Za-z]{1,20})\b")


def install() -> None:
    """Listen to the statements of all sessions. Further calls do nothing."""
    if _TRACER not in INSTRUMENTS:
        INSTRUMENTS.append(_TRACER)


class _Tracer:
    """The `SqlInstrument` of tracing."""

    def statement_started(self, me: Process, system: str, sql: str, steps: Steps) -> Steps:
        parent = CURRENT.get(me)
        if parent is None or not parent.trace[1]:
            return steps
        operation = _OPERATION.match(sql)
        span = Span(parent, operation[1].upper() if operation else system, CLIENT)
        span.set("db.system.name", system)
        span.set("db.query.text", sql)
        return run_in(span, _record_result, span, steps)


_TRACER: Final = _Tracer()


@preemptible_in_callback
def _record_result(span: Span, steps: Steps) -> Steps:
    result = yield from steps
    if isinstance(result, Err):
        # The database's message can quote the parameters.
        span.fail("the statement failed")
    return result
