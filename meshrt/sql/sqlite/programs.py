"""Classification of a statement by the program that SQLite has compiled for it.

The program (https://sqlite.org/opcode.html) includes what the text does not show: views, triggers,
foreign keys and the choice of indexes. It decides whether the statement may run in the scheduler's
thread, which it must not hold for long.

A query can be interrupted and repeated in another thread. A write in a transaction cannot, because
the interrupt rolls the transaction back. It qualifies only if its program has no loop over stored
rows, like `INSERT … VALUES (?)` or an UPDATE by a unique key.
"""

import sqlite3
from enum import Enum, auto
from itertools import pairwise
from typing import Final, NamedTuple

from meshrt.sql.sqlite.parameter_types import MISMATCH

# The instructions that can take long, and that an interrupt does not stop: those for a whole table,
# a trigger or a virtual table.
_OPAQUE: Final = frozenset(("Count", "Clear", "Program", "VOpen", "VUpdate"))

_CALLS: Final = frozenset(("Function", "PureFunc", "AggStep"))

# The functions whose time and result are at most proportional to their arguments.
_LINEAR_FUNCTIONS: Final = frozenset((
    "abs", "avg", "changes", "count", "current_date", "current_time", "current_timestamp", "date",
    "datetime", "julianday", "last_insert_rowid", "length", "lower", "max", "min", "nullif",
    "random", "round", "strftime", "substr", "substring", "sum", "time", "total", "typeof",
    "unixepoch", "upper", MISMATCH,
))  # fmt: skip

# The instructions that close a loop by jumping back to P2. SQLite checks for an interrupt at each.
_LOOP_ENDS: Final = frozenset(("Next", "Prev", "SorterNext", "Goto"))


class Effort(Enum):
    """The time that a statement can take."""

    BOUNDED = auto()
    """Its text limits the number of rows that it visits."""
    INTERRUPTIBLE = auto()
    """It only reads, in short steps."""
    REVERSIBLE = auto()
    """It writes in short steps, which an interrupt rolls back with the rest of the transaction."""
    UNBOUNDED = auto()


class _Instruction(NamedTuple):
    address: int
    opcode: str
    p1: int
    p2: int
    p3: int
    p4: str | None


def effort_of(connection: sqlite3.Connection, sql: str, parameters: int, sequences: int) -> Effort:
    """Classify a query or a write, without running it. Raises `sqlite3.Error`.

    `parameters` is their number. `sequences` is the root page of `sqlite_sequence`, or 0.
    """
    rows = connection.execute(f"EXPLAIN {sql}", [None] * parameters).fetchall()
    program = [_Instruction(*row[:6]) for row in rows]
    functions = {str(each.p4).partition("(")[0] for each in program if each.opcode in _CALLS}
    if functions - _LINEAR_FUNCTIONS or any(each.opcode in _OPAQUE for each in program):
        return Effort.UNBOUNDED
    # With a positive P2, `FkCounter` records a violation, and `Transaction` is for writing.
    opcodes = {each.opcode for each in program if each.p2 > 0}
    may_violate_key = "FkIfZero" in opcodes and (
        "FkCounter" in opcodes
        or connection.execute("PRAGMA defer_foreign_keys").fetchall() != [(0,)]
    )
    if _is_bounded(program, sequences, may_violate_key):
        return Effort.BOUNDED
    if "Transaction" not in opcodes:
        return Effort.INTERRUPTIBLE
    if functions & {"changes", "last_insert_rowid"}:
        # A rollback does not restore their results.
        return Effort.UNBOUNDED
    is_main = all(each.p1 == 0 for each in program if each.opcode == "Transaction")
    has_journal = connection.execute("PRAGMA main.journal_mode").fetchall() != [("off",)]
    return Effort.REVERSIBLE if is_main and has_journal else Effort.UNBOUNDED


def _is_bounded(program: list[_Instruction], sequences: int, may_violate_key: bool) -> bool:
    """Return whether all loops are over short tables, and none is inside another.

    Those are `sqlite_sequence`, and the temporary tables for RETURNING and `IN (?, ?)`. A temporary
    table is short unless another loop has filled it.
    """
    is_short = {each.p1: True for each in program if each.opcode == "OpenEphemeral"}
    loops: list[tuple[int, int]] = []
    skipped_until = 0
    # The last instruction jumps from the preamble to the start.
    for address, opcode, p1, p2, p3, _ in program[:-1]:
        if opcode in ("OpenRead", "OpenWrite", "ReopenIdx"):
            is_short[p1] = (p2, p3) == (sequences, 0)
        elif opcode == "FkIfZero" and p1 == 0 and not may_violate_key:
            # The search for the children of a new row runs only after a violation.
            skipped_until = max(skipped_until, p2)
        elif opcode in _LOOP_ENDS and p2 <= address and address >= skipped_until:
            if opcode not in ("Next", "Prev") or not is_short.get(p1):
                return False
            loops.append((p2, address))
    return all(first[1] < second[0] for first, second in pairwise(loops))
