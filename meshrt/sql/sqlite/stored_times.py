"""The conversion of stored timestamps to the form of their SQLite column.

A value changes only if its column, or a timestamp that the schema links to it, has another form.
Otherwise a program reads back its own text, on which its constraints and keys may depend.
"""

from __future__ import annotations

from itertools import pairwise
from typing import Final

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.column_search import Column, Key
from meshrt.sql.sqlite.nested_json import MENTIONS_JSON
from meshrt.sql.sqlite.operands import Operand, column_name, has_star, parse
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.scope import Scope
from meshrt.sql.sqlite.statement_scanner import numbered_tokens, tokens
from meshrt.sql.sqlite.time_columns import (
    DATETIME_FORMS,
    NATIVE,
    UNKNOWN,
    Form,
    Variety,
    exceeds,
    form_of,
    form_of_call,
    layout_of,
    separator_of,
)
from meshrt.sql.sqlite.time_editor import TimeEditor, text_limit, time_key
from meshrt.sql.sqlite.time_rules import linked_group
from meshrt.sql.sqlite.writes import Write

NEW_LAYOUT: Final = "mesh_new_layout"
"""The SQL function that a statement calls if it adds a layout to a column. It returns NULL."""


class Converter:
    """The conversion of the timestamps that one statement stores.

    Attributes:
        stored: The forms that each written column receives, as far as they are known.
        targets: The columns whose forms must not change before the statement runs.
        is_migration: Whether it computes a column from itself in all rows, with any form.
    """

    def __init__(self, editor: TimeEditor, scope: Scope) -> None:
        self._editor, self._scope = editor, scope
        self.stored: dict[Column, list[Form]] = {}
        words = pairwise(node.word for node in scope.sequences[0])
        self._replaces = any(word == "replace" and after != "(" for word, after in words)
        self.targets: list[Column] = []
        self.is_migration = False

    def convert(self, write: Write) -> None:
        """Rewrite the values and defaults of an INSERT or UPDATE."""
        database = write.database or self._scope.schema.databases.get(write.table)
        columns = {
            column.name.lower(): column
            for column in self._editor.columns
            if (column.database.lower(), column.table.lower()) == (database, write.table)
        }
        if columns and write.source:
            self._convert_source(write, columns)
        self._convert_assignments(write, columns)

    def _convert_source(self, write: Write, columns: dict[str, Column]) -> None:
        """Convert the inserted rows, and the defaults of the columns that they omit."""
        editor, rows = self._editor, write.rows()
        defaults = self._scope.schema.defaults[next(iter(columns.values())).relation]
        names = [name.lower() for name in defaults]
        has_values = write.source[0].word != "default"
        named = [editor.original(item).strip("'\"`[]").lower() for item in write.listed if item]
        listed = named or names * has_values
        generated = editor.uses.tables[write.table].keys() - names
        if write.source[0].word == "values" and any(len(row) != len(listed) for row in rows[:1]):
            # SQLite reports the error with the table's name.
            return
        conversions = {}
        # In a key with two timestamps, the lookup of the second needs the text of the first.
        for name, column in sorted(
            columns.items(), key=lambda c: [len(k.terms) for k in c[1].keys]
        ):
            if name in listed:
                at = listed.index(name)
                values = [
                    [] if has_star(row[: at + 1]) or not row[at:] else row[at] for row in rows
                ]
                forms = self._forms(values)
                if not all(values):
                    # A `*` usually copies the column of the same name.
                    forms += (
                        f
                        for c, f in editor.columns.items()
                        if c.name == column.name and separator_of(f)
                    )
            else:
                form = form_of_call(column.default) or form_of(column.default.strip("'"))
                values, forms = [], [form] * bool(separator_of(form))
            if text := self._conversion(column, identifier(column.name), values, forms, generated):
                conversions[name] = text
        if conversions:
            _wrap_source(editor, write, listed, defaults, conversions)

    def _convert_assignments(self, write: Write, columns: dict[str, Column]) -> None:
        editor = self._editor
        assignments = [(name, value) for name, value in write.assignments() if value]
        texts = {name: editor.text(value) for name, value in assignments}
        # With FROM, the name of an unchanged column may be ambiguous.
        has_from = not write.source and any(node.word == "from" for node in write.nodes)
        unknown = {*editor.uses.tables.get(write.table, ())} - {*texts} if has_from else set()
        for name, value in assignments:
            if (column := columns.get(name)) is None:
                continue
            is_computed = not editor.forms(value) or form_of_call(editor.original(value))
            if write.is_total and is_computed and name in tokens(editor.original(value))[0]:
                self.targets.append(column)
                self.is_migration = True
                continue
            # A subquery would change a random value, a window function or an aggregate.
            is_inline = editor.uses.names.keys() & {"random", "over"} or value[0] not in write.nodes
            source = editor.text(value) if is_inline else "mesh_value"
            forms = self._forms([value])
            if text := self._conversion(column, source, [value], forms, unknown):
                used = tokens(text)[0]
                row = (
                    f", {sql} AS {identifier(n)}"
                    for n, sql in texts.items()
                    if n != name and n in used
                )
                query = f"SELECT {editor.text(value)} AS {source}{''.join(row)}"
                editor.replace(value, text if is_inline else f"(SELECT {text} FROM ({query}))")

    def _forms(self, values: list[Operand]) -> list[Form]:
        """Return the forms of the values, with `UNKNOWN` for any that is computed or copied."""
        editor, forms = self._editor, [UNKNOWN] * (not all(values))
        for result in (each for value in values for each in editor.sources.results(value)):
            if len(result) > 1 or column_name(result):
                forms += [UNKNOWN] * (not form_of_call(editor.original(result)))
            forms += filter(separator_of, editor.own_forms(result))
        return [*dict.fromkeys(forms)]

    def _target(self, column: Column, values: list[Operand], forms: list[Form]) -> Form:
        """Return the form of a column, or choose that of an empty one."""
        editor, group = self._editor, linked_group([column], self._scope.links)
        existing = [editor.columns[each] for each in group.columns]
        chosen = [form for each in group.columns for form in self.stored.get(each, ())]
        defaults = [form_of_call(each.default) for each in group.columns if group.is_ordering]
        # Only this form orders all DateTimes.
        sortable = [NATIVE] * (
            group.is_ordering and not any(existing) and self._has_datetimes(values)
        )
        candidates = (*existing, *chosen, *group.forms, *sortable, *defaults, *forms)
        return next(filter(None, candidates), UNKNOWN)

    def _has_datetimes(self, values: list[Operand]) -> bool:
        """Return whether the statement has a DateTime, or `values` may copy microseconds."""
        editor = self._editor
        copied = editor.origins(values) if all(values) else [*editor.columns]
        has_microseconds = any(editor.columns[each] == DATETIME_FORMS[1] for each in copied)
        return bool(editor.instants or has_microseconds or editor.variety(copied))

    def _conversion(
        self,
        column: Column,
        value: str,
        values: list[Operand],
        forms: list[Form],
        unknown: set[str],
    ) -> str | None:
        """Return the SQL that converts `value`, which is one of `values`, or None if it can stay.

        `unknown` has the columns whose new values this SQL cannot refer to.
        """
        editor, known = self._editor, self._editor.columns[column]
        if self._replaces and column.is_required and (default := form_of_call(column.default)):
            # REPLACE stores the default instead of NULL.
            value, forms = f"ifnull({value}, {column.default})", [*forms, default]
        text = value
        if not forms or (known and not separator_of(known)):
            return None
        target = self._target(column, values, forms)
        separator = separator_of(target)
        stored = [_converted_form(form, separator) for form in forms]
        self.stored.setdefault(column, []).extend(stored)
        if separator and any(separator_of(form) != separator for form in forms):
            text = editor.converted(value, separator)
        is_new = ""
        if not known:
            is_new = f"{value} GLOB '????-??-?????:??*'"
        elif {*map(layout_of, stored)} != {layout_of(known)}:
            variety = editor.variety([column])
            is_new = exceeds(text, known, variety) * (variety < Variety.ANY)
        # SQLite evaluates the subquery, and so calls Python, at most once.
        choices = [f"CASE WHEN {is_new} THEN (SELECT {NEW_LAYOUT}()) END"] * bool(is_new)
        if known and column.keys and (forms != [known] or editor.variety([column]) is Variety.ANY):
            choices[:0] = (_text_in_key(column, key, known, value, unknown) for key in column.keys)
        text = f" coalesce({', '.join(choices)}, {text}) " if choices else text
        if text != value:
            self.targets.append(column)
        return None if text == value else text


def _wrap_source(
    editor: TimeEditor,
    write: Write,
    listed: list[str],
    defaults: dict[str, str | None],
    conversions: dict[str, str],
) -> None:
    """Pass the inserted rows through one common table expression for each conversion."""
    used = {word for text in conversions.values() for word in tokens(text)[0]} - {*listed}
    omitted = {name.lower(): sql for name, sql in defaults.items() if name.lower() in used}
    declared = {name.lower(): name for name in defaults}
    names = {name: identifier(declared.get(name, name)) for name in (*listed, *omitted)}
    if names.keys() & {"true", "false"}:
        raise ParameterTypeError(
            "cannot convert the timestamps beside a column named true or false: rename it"
        )
    if "last_insert_rowid" in editor.uses.names and write.rows()[1:]:
        raise ParameterTypeError(
            "cannot convert the timestamps of several rows that use last_insert_rowid(): "
            "pass the id as a parameter"
        )
    # A single row passes its JSON to triggers and upserts, unless it comes from a table.
    is_row = [node.word for node in write.source] == ["values", "("] and all(write.rows()[0])
    has_json = is_row and MENTIONS_JSON.search(editor.text(write.source))
    kept = dict(zip(listed, map(editor.text, write.rows()[0]), strict=True)) if has_json else {}
    # A column of a subquery has an affinity, which would change values. `+` removes it.
    selected = [*(f"+{names[name]}" for name in listed), *map(_default_value, omitted.values())]
    query, tables = f"SELECT {', '.join(selected)}", []
    if listed:
        _remove_affinities(editor, write, len(listed))
        columns = ", ".join(names[name] for name in listed)
        tables.append(f"mesh_source ({columns}) AS ({editor.text(write.source)})")
        query += " FROM mesh_source"
    header = ", ".join(names.values())
    # Without MATERIALIZED, SQLite would evaluate a value for each of its uses.
    tables.append(f"mesh_rows0 ({header}) AS MATERIALIZED ({query})")
    for number, (name, text) in enumerate(conversions.items()):
        query = f"SELECT {', '.join((names | {name: text}).values())} FROM mesh_rows{number}"
        tables.append(f"mesh_rows{number + 1} ({header}) AS ({query})")
    written = {name: sql for name, sql in names.items() if name in listed or name in conversions}
    stored = ", ".join(written.values())
    head, tail = f"WITH {', '.join(tables)} SELECT", f"FROM mesh_rows{len(conversions)} WHERE 1"
    query = f"{head} {stored} {tail}"
    if kept:
        values = kept | {name: f"({head} {names[name]} {tail})" for name in conversions}
        query = f"VALUES ({', '.join(values[name] for name in written)})"
    column_list = [node for node in write.nodes if node.stop <= write.source[0].start][-1:]
    editor.replace(column_list * bool(write.listed) + write.source, f" ({stored}) {query} ")


def _remove_affinities(editor: TimeEditor, write: Write, width: int) -> None:
    """Keep the first row of a source from passing its affinities to the others."""
    first = next((node for node in write.source if node.word in ("select", "values")), None)
    if first and first.word == "values":
        for value in (value for row in write.rows()[:1] for value in row if value):
            editor.replace(value, f"+({editor.text(value)})")
    elif first and write.rows()[1:]:
        blobs = ", ".join(["CAST(NULL AS BLOB)"] * width)
        editor.replace([first], f"SELECT {blobs} WHERE 0 UNION ALL SELECT")


def _converted_form(form: Form, separator: str) -> Form:
    """Return a form with the layout that `TimeEditor.converted` results in."""
    if separator_of(form) in ("", separator) or not separator:
        return form
    return NATIVE if separator == " " else DATETIME_FORMS[".0000" in form]


def _default_value(sql: str | None) -> str:
    """Return the expression for a default, in which SQLite reads a name as a string."""
    sql = "".join(texts := numbered_tokens(sql or "NULL"))
    is_call = sql.lower() in ("current_date", "current_time", "current_timestamp")
    if column_name(parse(texts)[0]) and not is_call:
        return "'" + sql.strip('"`[]').replace("'", "''") + "'"
    return sql


def _text_in_key(column: Column, key: Key, form: Form, value: str, unknown: set[str]) -> str:
    """Return the subquery for the text that a unique key has for the time `value`."""
    name = identifier(column.name)
    if form[-6] in "+-" and not form.endswith("00:00"):
        limits = [text_limit("mesh_key", is_upper, False) for is_upper in (False, True)]
    else:
        start = "replace(rtrim(rtrim(mesh_key, '0'), '.'), 'T', mesh_separator)"
        limits = [f">= {start}", f"< {start} || '~'"]
    terms = [*enumerate(term for term in key.terms if unknown.isdisjoint(tokens(term)[0]))]
    # The inner query evaluates the terms for the new row, and its LIMIT prevents flattening.
    return f"""(
        SELECT {name} FROM (
            SELECT {"".join(f"{term} AS mesh_{number}, " for number, term in terms)}
                {time_key(value)} AS mesh_key, mesh_separator
            FROM (SELECT 'T' AS mesh_separator UNION ALL SELECT ' ') LIMIT 2
        ) CROSS JOIN {column.relation}
        WHERE {"".join(f"{term} = +mesh_{number} AND " for number, term in terms)} ({key.condition})
            AND {name} {limits[0]} AND {name} {limits[1]} AND {time_key(name)} = mesh_key)"""
