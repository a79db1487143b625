"""The timestamps that SQLite compares in SQL that Mesh cannot rewrite.

Triggers, constraints, partial indexes and USING compare text. An empty column therefore gets the
form of the timestamps that the schema links it to. If the forms still differ, a statement fails.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import groupby, pairwise
from operator import attrgetter
from typing import Final, NamedTuple

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.column_search import Column
from meshrt.sql.sqlite.numbers import Uses
from meshrt.sql.sqlite.operands import Node, column_name, items
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.schema import Definition, Schema
from meshrt.sql.sqlite.statement_scanner import numbered_tokens
from meshrt.sql.sqlite.time_columns import DATETIME_FORMS, ISO, UNKNOWN, Form, layout_of
from meshrt.sql.sqlite.time_editor import TimeEditor, Times
from meshrt.sql.sqlite.writes import write_of

_CONVERSION: Final = (
    "{0} = replace(rtrim(replace(replace({0}, '+00:00', ''), '.000Z', ''), 'Z'), 'T', ' ')"
)


class Link(NamedTuple):
    """Timestamps that should have the same form.

    Attributes:
        forms: Those of the functions among them, such as `CURRENT_TIMESTAMP`.
        rule: The definition that compares them, or None for a foreign key or an assignment.
    """

    columns: list[Column]
    forms: list[Form]
    rule: Definition | None = None
    is_ordering: bool = False


def links_of(schema: Schema) -> list[Link]:
    """Return the links that the foreign keys, tables, indexes and triggers create."""
    links = [
        Link([parent, column], [])
        for columns in schema.time_columns.values()
        for column in columns
        for table, name in column.parents
        for parent in schema.time_columns.get(table, ())
        if parent.name.lower() == name
    ]
    for table, rules in schema.definitions.items():
        for rule in rules:
            names = dict.fromkeys(rule.words if rule.kind == "trigger" else [table])
            if columns := [each for name in names for each in schema.time_columns.get(name, ())]:
                links += _links_in(rule, schema, columns)
    return links


def _links_in(rule: Definition, schema: Schema, columns: list[Column]) -> Iterator[Link]:
    tokens, table = numbered_tokens(rule.sql), identifier(rule.table)
    uses = Uses(schema.tables, rule.sql)
    named = [table if token.lower() in ("new", "old") else token for token in tokens]
    for _, step in operands.split(operands.parse(named)[0], "begin", ";"):
        part = named[step[0].start : step[-1].stop] if step else []
        sequences = operands.parse(part)
        used = {column_name([node]) for nodes in sequences for node in nodes}
        forms = tuple((column, UNKNOWN) for column in columns if column.table.lower() in used)
        editor = TimeEditor(part, sequences, uses, schema, Times((), (), forms, False))
        for operator, left, right, *_ in (c for n in sequences for c in operands.comparisons(n)):
            sides = [editor.forms(side, with_strings=False) for side in (left, right)]
            compared = [*dict.fromkeys(editor.origins([left, right]))]
            calls = [form for side in sides for form in side if form]
            is_ordering = operator in operands.ORDERINGS
            if all(sides) and compared and (is_ordering or calls or compared[1:]):
                yield Link(compared, calls, rule, is_ordering)
        if write := write_of(sequences[0]):
            for name, value in write.assignments():
                target = [
                    c for c in columns if (c.table.lower(), c.name.lower()) == (write.table, name)
                ]
                yield Link(target, [*filter(None, editor.forms(value, with_strings=False))])


def linked_group(columns: Iterable[Column], links: list[Link]) -> Link:
    """Return all timestamps that a chain of links connects to `columns`, as one link."""
    group, forms, is_ordering = [*columns], [], False
    for column in group:
        for link in (link for link in links if column in link.columns):
            group.extend([each for each in link.columns if each not in group])
            forms += link.forms
            is_ordering |= link.is_ordering
    return Link(group, forms, None, is_ordering)


def overwritten_columns(forms: dict[Column, Form], links: list[Link]) -> Iterator[Column]:
    """Yield the columns among `forms` to which a trigger assigns another layout."""
    for link in links:
        for column in link.columns if link.rule is None else ():
            if forms.get(column) and {*map(layout_of, link.forms)} - {layout_of(forms[column])}:
                yield column


def check_link(editor: TimeEditor, link: Link, added: list[Form], links: list[Link]) -> None:
    """Raise `ParameterTypeError` if a rule compares several layouts, including `added` ones."""
    if link.rule and not _is_comparable(editor, link._replace(forms=link.forms + added)):
        group = sorted(linked_group(link.columns, links).columns)
        updates = (
            f"UPDATE {table} SET " + ", ".join(_CONVERSION.format(identifier(c.name)) for c in each)
            for table, each in groupby(group, attrgetter("relation"))
        )
        names = " and ".join(column.name for column in link.columns)
        raise ParameterTypeError(
            f"the {link.rule.kind} {link.rule.name} compares {names} as text, but the timestamps "
            "have different forms: apply julianday() to both sides, or convert times in UTC once: "
            + "; ".join(updates)
        )


def check_joins(editor: TimeEditor, nodes: list[Node]) -> None:
    """Raise `ParameterTypeError` if USING or NATURAL matches timestamps of different layouts."""
    for node, after in pairwise(nodes):
        names = [*map(column_name, items([after]))] if node.word == "using" else []
        if node.word == "natural":
            names = [column.name.lower() for column in editor.columns]
        for name in names:
            columns = [column for column in editor.columns if column.name.lower() == name]
            if columns[1:] and not _is_comparable(editor, Link(columns, [])):
                raise ParameterTypeError(
                    f"{node.word.upper()} would compare the timestamps in {name} as text, but "
                    f"they have different forms: write ON a.{name} = b.{name}"
                )


def _is_comparable(editor: TimeEditor, link: Link) -> bool:
    forms = [*link.forms, *(editor.columns[column] for column in link.columns)]
    if not link.is_ordering:
        forms = [ISO if form in DATETIME_FORMS else form for form in forms]
    is_regular = editor.variety(link.columns).can_compare(is_ordering=link.is_ordering)
    return is_regular and len({*map(layout_of, forms)} - {""}) < 2
