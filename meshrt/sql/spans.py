"""The spans of SQL statements, by OpenTelemetry's semantic conventions for database clients."""

from __future__ import annotations

import re
from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.observe.tracing.spans import CLIENT, CURRENT, Span, run_in
from meshrt.values import Err
from meshrt.values.preemption_marks import preemptible_in_callback

_OPERATION: Final = re.compile(r"\s*([A-Za-z]{1,20})\b")


def trace_statements(session: Any, system: str) -> None:
    """Replace `query` and `execute` of the class `session`. `system` is the `db.system.name`."""
    session.query = _traced(session.query, system)
    session.execute = _traced(session.execute, system)


def _traced(plain: Callable[..., Any], system: str) -> Callable[..., Any]:
    def run(session: object, me: object, sql: str, parameters: object) -> Any:
        parent = CURRENT.get(me)
        if parent is None or not parent.trace[1]:
            return plain(session, me, sql, parameters)
        operation = _OPERATION.match(sql)
        span = Span(parent, operation[1].upper() if operation else system, CLIENT)
        span.set("db.system.name", system)
        span.set("db.query.text", sql)

        @preemptible_in_callback
        def steps() -> Generator[Any, Any, Any]:
            result = yield from plain(session, me, sql, parameters)
            if isinstance(result, Err):
                # The database's message can quote the parameters.
                span.fail("the statement failed")
            return result

        return run_in(span, steps)

    return run
