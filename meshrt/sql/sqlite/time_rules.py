"""The rejection of timestamp comparisons that SQLite would get wrong, and Mesh cannot rewrite."""

from __future__ import annotations

from itertools import pairwise

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.column_search import Column
from meshrt.sql.sqlite.numbers import Uses
from meshrt.sql.sqlite.operands import Node, Operand, column_name, items
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.schema import Definition, Schema
from meshrt.sql.sqlite.statement_scanner import numbered_tokens
from meshrt.sql.sqlite.stored_times import unconverted_columns
from meshrt.sql.sqlite.time_columns import Form, layout_of, separator_of
from meshrt.sql.sqlite.time_editor import TimeEditor, Times
from meshrt.sql.sqlite.writes import write_of


class MixedForms(ParameterTypeError):
    """A definition compares both separators. `columns` are the compared columns with a `T`."""

    def __init__(self, rule: Definition, comparison: str, columns: list[Column]) -> None:
        advice = "apply julianday() to both sides"
        for column in columns[:1]:
            table, name = identifier(column.table), identifier(column.name)
            text = f"replace(rtrim(replace({name}, '.000Z', ''), 'Z'), 'T', ' ')"
            advice += f", or convert the column once: UPDATE {table} SET {name} = {text}"
        super().__init__(
            f"the {rule.kind} {rule.name} compares {comparison} as text, but these timestamps "
            f"have different forms: {advice}"
        )
        self.columns = columns


def check_rule(
    rule: Definition, schema: Schema, times: Times, consulted: dict[Column, Form]
) -> list[Column]:
    """Raise `MixedForms` if a trigger, a table or an index compares both separators.

    Returns the `unconverted_columns` of a trigger, and extends `consulted` as `TimeEditor` does.
    """
    tokens = numbered_tokens(rule.sql)
    table = identifier(rule.table)
    sequences = operands.parse([table if t.lower() in ("new", "old") else t for t in tokens])
    names = rule.words if rule.kind == "trigger" else [rule.table.lower()]
    columns = tuple((each, form) for each, form in times.columns if each.table.lower() in names)
    uses = Uses(schema.tables, rule.sql)
    editor = TimeEditor(tokens, sequences, uses, schema, times._replace(columns=columns))
    for nodes in sequences:
        for _, left, right, *_ in operands.comparisons(nodes):
            if {_separators(editor, left), _separators(editor, right)} == {" ", "T"}:
                compared = editor.origins([left if _separators(editor, left) == "T" else right])
                comparison = f"{editor.original(left)} with {editor.original(right)}"
                raise MixedForms(rule, comparison, compared)
    steps = operands.split(sequences[0], "begin", ";")[1:] if rule.kind == "trigger" else []
    writes = filter(None, (write_of(step) for _, step in steps))
    changed = [c for write in writes for c in unconverted_columns(editor, write, is_trigger=True)]
    consulted |= editor.consulted
    return changed


def _separators(editor: TimeEditor, operand: Operand) -> str:
    return "".join({*map(separator_of, editor.forms(operand, with_strings=False))})


def check_joins(editor: TimeEditor, nodes: list[Node]) -> None:
    """Raise `ParameterTypeError` if USING or NATURAL matches timestamps of different layouts."""
    for node, after in pairwise(nodes):
        names = [*map(column_name, items([after]))] if node.word == "using" else []
        if node.word == "natural":
            names = [column.name.lower() for column in editor.columns]
        for name in names:
            forms = {form for column, form in editor.columns.items() if column.name.lower() == name}
            # The text of a DateTime has three or six decimals, but depends only on the time.
            if len({layout_of(form.replace(".000000Z", ".000Z")) for form in forms} - {""}) > 1:
                raise ParameterTypeError(
                    f"{node.word.upper()} would compare the timestamps in {name} as text, but "
                    f"they have different forms: write ON a.{name} = b.{name}"
                )
