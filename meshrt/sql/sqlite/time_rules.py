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
from meshrt.sql.sqlite.operands import Node, Operand, column_name, items
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.schema import Definition, Schema
from meshrt.sql.sqlite.statement_scanner import numbered_tokens
from meshrt.sql.sqlite.time_columns import (
    DATETIME_FORMS,
    ISO,
    UNKNOWN,
    Form,
    Variety,
    form_of_call,
    layout_of,
    separator_of,
)
from meshrt.sql.sqlite.time_editor import TimeEditor, Times
from meshrt.sql.sqlite.writes import Write, write_of

_CONVERSION: Final = (
    "{0} = replace(rtrim(replace(replace({0}, '+00:00', ''), '.000Z', ''), 'Z'), 'T', ' ')"
)


class Link(NamedTuple):
    """Timestamps that should have the same form.

    Attributes:
        forms: Those of the literals and functions among them, such as `CURRENT_TIMESTAMP`.
        rule: The definition that compares them, or None for a foreign key or an assignment.
        target: The column to which a trigger assigns the others, if any.
    """

    columns: list[Column]
    forms: list[Form]
    rule: Definition | None = None
    is_ordering: bool = False
    target: Column | None = None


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
            words = rule.words if rule.kind == "trigger" else [table]
            views = schema.views(word for word in words if word != table).values()
            names = dict.fromkeys([*words, *(word for view in views for word in view.words)])
            columns = [each for name in names for each in schema.time_columns.get(name, ())]
            for part in (rule, *views) if columns else ():
                links += _links_in(part.sql, rule, schema, columns)
    return links


def _links_in(sql: str, rule: Definition, schema: Schema, columns: list[Column]) -> Iterator[Link]:
    """Yield the links in the SQL of `rule`, or of a view that it reads."""
    tokens, table = numbered_tokens(sql), identifier(rule.table)
    tables = " ".join(identifier(column.table) for column in columns)
    # The names of a view's tables make their columns visible.
    uses = Uses(schema.tables, f"{tables} {sql}")
    named = [table if token.lower() in ("new", "old") else token for token in tokens]
    for _, step in operands.split(operands.parse(named)[0], "begin", ";"):
        part = named[step[0].start : step[-1].stop] if step else []
        sequences = operands.parse(part)
        used = {column_name([node]) for nodes in sequences for node in nodes}
        used.update([word for view in schema.views(sorted(used)).values() for word in view.words])
        forms = tuple((column, UNKNOWN) for column in columns if column.table.lower() in used)
        editor = TimeEditor(part, sequences, uses, schema, Times((), (), forms, False))
        for nodes in sequences:
            yield from _comparison_links(editor, nodes, rule)
        if write := write_of(sequences[0]):
            yield from _write_links(editor, write, rule)


def _link(editor: TimeEditor, values: list[Operand], rule: Definition, is_ordering: bool) -> Link:
    forms = [form for value in values for form in _constant_forms(editor, value)]
    return Link([*dict.fromkeys(editor.origins(values))], forms, rule, is_ordering)


def _constant_forms(editor: TimeEditor, value: Operand) -> list[Form]:
    """Return the forms of the functions and literals that a value can be."""
    return [*filter(separator_of, editor.forms(value))]


def _comparison_links(editor: TimeEditor, nodes: list[Node], rule: Definition) -> Iterator[Link]:
    for operator, left, right, *_ in operands.comparisons(nodes):
        link = _link(editor, [left, right], rule, operator in operands.ORDERINGS)
        # This literal sorts before both forms of all times of its day.
        if operator in ("<", ">=") and right and right[0].word.endswith(" 00:00:00'"):
            continue
        has_two_times = all(
            editor.origins([side]) or _constant_forms(editor, side) for side in (left, right)
        )
        if has_two_times and link.columns and (link.is_ordering or link.forms or link.columns[1:]):
            yield link
    links = (_link(editor, [value], rule, True) for value in operands.orderings(nodes))
    yield from (link for link in links if link.columns)


def _write_links(editor: TimeEditor, write: Write, rule: Definition) -> Iterator[Link]:
    names = [*map(column_name, write.listed)] or [*editor.uses.tables.get(write.table, ())]
    inserted = (pair for row in write.rows() for pair in zip(names, row, strict=False))
    targets = {c.name.lower(): c for c in editor.columns if c.table.lower() == write.table}
    for name, value in (*inserted, *write.assignments()):
        if target := targets.get(name):
            columns, forms, *_ = _link(editor, [value], rule, False)
            # A unique key compares the new value with the stored ones.
            yield Link([target, *columns], forms, rule if target.keys else None, target=target)
    for name, target in targets.items():
        if write.source and name not in names and (form := form_of_call(target.default)):
            yield Link([target], [form], target=target)


def linked_group(columns: Iterable[Column], links: list[Link]) -> Link:
    """Return all timestamps that a chain of links connects to `columns`, as one link."""
    group, forms, is_ordering = [*columns], [], False
    for column in group:
        for link in (link for link in links if column in link.columns):
            group.extend([each for each in link.columns if each not in group])
            forms += link.forms
            is_ordering |= link.is_ordering
    return Link(group, forms, None, is_ordering)


def assume_trigger_writes(editor: TimeEditor, links: list[Link]) -> None:
    """Record the layouts that triggers may add to the columns, because they do not announce any."""
    for link in links:
        if link.target and editor.columns.get(link.target):
            forms = {*link.forms, *(editor.columns[each] for each in link.columns)} - {UNKNOWN}
            editor.copies.setdefault(link.target, []).extend(link.columns)
            if len({*map(layout_of, forms)}) > 1:
                variety = Variety.DATETIMES if forms <= {*DATETIME_FORMS} else Variety.ANY
                editor.varieties[link.target] = max(
                    variety, editor.varieties.get(link.target, variety)
                )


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


def check_view_write(editor: TimeEditor, link: Link) -> None:
    """Raise `ParameterTypeError` if the trigger of a view gets a DateTime of another layout."""
    forms = [*link.forms, *editor.instants.values()]
    if link.rule and not _is_comparable(editor, link._replace(forms=forms)):
        raise ParameterTypeError(
            f"the trigger {link.rule.name} would compare a DateTime with timestamps of another "
            "form: write to the table instead of the view"
        )


def check_joins(editor: TimeEditor, nodes: list[Node]) -> None:
    """Raise `ParameterTypeError` if USING or NATURAL matches timestamps of different layouts."""
    for node, after in pairwise(nodes):
        names = [*map(column_name, items([after]))] if node.word == "using" else []
        if node.word == "natural":
            names = [column.name.lower() for column in editor.visible]
        for name in names:
            columns = [column for column in editor.visible if column.name.lower() == name]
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
