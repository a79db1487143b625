"""Trace events and boundaries for the SQL statements of the program."""

import re
from collections.abc import Sequence
from functools import cache
from typing import Final

from meshrt.sim.boundaries import reach_operation
from meshrt.sim.events.recording import is_polling, show
from meshrt.sim.kernel import sim
from meshrt.values import Err, Ok
from meshrt.values.to_string import stored_text

_SHOWN_ROWS: Final = 3

# These only name an event, so they need not understand every statement.
_OPERATION: Final = re.compile(r"(?:\s|\(|--.*\n|/\*(?s:.*?)\*/)*([a-z]*)", re.IGNORECASE)
_TABLE: Final = re.compile(
    r"""\b(?:FROM|INTO|UPDATE(?: OR \w+)?|TABLE(?: IF(?: NOT)? EXISTS)?)\s+["`]?(\w+)""",
    re.IGNORECASE,
)


@cache
def operation(sql: str) -> str:
    """Return the first keyword of a statement in upper case."""
    match = _OPERATION.match(sql)
    return match[1].upper() if match else ""


@cache
def _label(sql: str) -> str:
    table = _TABLE.search(sql)
    return f"{operation(sql)} {table[1]}" if table else operation(sql)


def before_statement(sql: str) -> float:
    """Announce that the running machine is about to send a statement. Return its delay."""
    return reach_operation(f"before sql {_label(sql)}")


def after_statement(sql: str, parameters: Sequence[str], result: object) -> float:
    """Announce that the database has run a statement. Return the delay of its `result`."""
    texts = [each if isinstance(each, str) else stored_text(each) for each in parameters]
    statement = " ".join(sql.split()) + (f" with [{show(texts)}]" if texts else "")
    if isinstance(result, Err):
        sim.record(sim.running.name, "failure", f"{statement} failed: {result._0}")
    else:
        text = statement + _outcome_text(sql, result)
        sim.record(sim.running.name, "sql", text, is_poll=is_polling())
    return reach_operation(f"after sql {_label(sql)}")


def _outcome_text(sql: str, result: object) -> str:
    from meshrt.sql.rows import table_of

    if isinstance(result, tuple):
        names, rows = result
        rest = f" and {len(rows) - _SHOWN_ROWS} more rows" if len(rows) > _SHOWN_ROWS else ""
        return f" returns {show((table_of(names, rows[:_SHOWN_ROWS]),))}{rest}"
    if isinstance(result, Ok) and operation(sql) in ("INSERT", "UPDATE", "DELETE", "REPLACE"):
        return f" changes {result._0} row{'' if result._0 == 1 else 's'}"
    return ""


def result_lost(sql: str) -> None:
    """Record that an outage has replaced the result of a statement that has run."""
    sim.record(sim.running.name, "lost", f"the result of {_label(sql)} was lost in the outage")
