"""The conversion of stored timestamps to the form of their SQLite column.

Only a value that would add a second form changes. A program that writes one form to each column
therefore reads back its own text, on which its constraints and keys may depend.
"""

from __future__ import annotations

from typing import Final

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.column_search import Column
from meshrt.sql.sqlite.operands import Operand, column_name, has_star, is_whole, result_rows
from meshrt.sql.sqlite.time_columns import (
    UNKNOWN,
    Form,
    form_of_call,
    has_other_layout,
    layout_of,
    separator_of,
)
from meshrt.sql.sqlite.time_editor import TimeEditor, text_limit, time_key
from meshrt.sql.sqlite.writes import Write

NEW_LAYOUT: Final = "mesh_new_layout"
"""The SQL function that a statement calls if it makes a column irregular. It returns NULL."""

# With these words, an expression would be invalid in a subquery, or have another value there.
_IMMOVABLE: Final = frozenset(
    ("min", "max", "count", "sum", "total", "avg", "group_concat", "over", "random", "randomblob")
)


def convert_stored_times(editor: TimeEditor, write: Write) -> dict[Column, Form]:
    """Convert the values and defaults, and return the columns whose forms must be current.

    Each one has its form after the write, which is `UNKNOWN` if the statement computes it.
    """
    converter = _Converter(editor, write)
    converter.convert_values()
    converter.add_defaults()
    return converter.targets


def unconverted_columns(editor: TimeEditor, write: Write, *, is_trigger: bool) -> list[Column]:
    """Return the columns to which a `*`, or a statement of a trigger, may add a layout."""
    columns = _columns_of(editor, write)
    stored: list[tuple[Column, list[Form], list[Column]]] = []
    if any(map(has_star, write.rows())):
        others = [each for each in editor.columns if each not in columns.values()]
        for name, column in columns.items():
            copied = [each for each in others if each.name.lower() == name] or others
            stored.append((column, [editor.columns[each] for each in copied], copied))
    if is_trigger:
        for row in (
            *write.values(editor.uses.tables.get(write.table, ())),
            dict(write.assignments()),
        ):
            for name in row.keys() & columns:
                stored.append((columns[name], editor.forms(row[name]), editor.origins([row[name]])))
    return [
        column
        for column, forms, copied in stored
        if not editor.is_irregular([column])
        if {*map(layout_of, forms)} - {"", layout_of(editor.columns[column])}
        or editor.is_irregular(copied)
    ]


def _columns_of(editor: TimeEditor, write: Write) -> dict[str, Column]:
    return {
        column.name.lower(): column
        for column in reversed(editor.columns)
        if column.table.lower() == write.table and write.database in ("", column.database.lower())
    }


class _Converter:
    def __init__(self, editor: TimeEditor, write: Write) -> None:
        self._editor = editor
        self._write = write
        self._columns = _columns_of(editor, write)
        self.targets: dict[Column, Form] = {}

    def convert_values(self) -> None:
        editor, write = self._editor, self._write
        names = editor.uses.tables.get(write.table, ())
        for row in write.values(names):
            self._convert_row([*row.items()], {})
        has_one_table = all(node.word != "from" for node in write.nodes)
        unchanged = {name: identifier(name) for name in names if has_one_table}
        self._convert_row([*write.assignments()], unchanged)

    def _convert_row(self, row: list[tuple[str, Operand]], unchanged: dict[str, str]) -> None:
        editor = self._editor
        for name, value in row:
            if name in self._columns and is_whole(value):
                column = self._columns[name]
                others = {
                    n: editor.text(v)
                    for n, v in row
                    if column.keys and is_whole(v) and _is_movable(v)
                }
                self._convert(column, value, unchanged | others)

    def _convert(self, column: Column, value: Operand, row: dict[str, str]) -> None:
        editor, write = self._editor, self._write
        forms, target = editor.forms(value), editor.columns[column]
        # An UPDATE of all rows may compute another form.
        if write.is_total and (not forms or form_of_call(editor.original(value))):
            self.targets[column] = UNKNOWN
            return
        is_movable = _is_movable(value)
        has_key = column.keys and is_movable and separator_of(target) and (forms or write.source)
        is_compound = bool(value[1:] or value[0].children)
        copied = [each for each in editor.origins([value]) if each != column]
        if (is_compound or column_name(value)) and (not forms or editor.is_irregular(copied)):
            forms = [UNKNOWN]
        # SQLite limits the nesting of an expression, and would evaluate each copy.
        is_named = is_movable and is_compound and not column_name(value)
        source = "mesh_value" if is_named else editor.text(value)
        text = self._converted(column, source, forms) or source
        if has_key and forms and ({*forms} != {target} or editor.is_irregular([column])):
            self.targets[column] = target
            text = f" coalesce({_stored_texts(column, target, source, row)}, {text}) "
        if text != source:
            named = f"(SELECT {text} FROM (SELECT {editor.text(value)} AS {source}))"
            editor.replace(value, named if is_named else text)

    def add_defaults(self) -> None:
        editor, write = self._editor, self._write
        has_no_values = [node.word for node in write.source[:2]] == ["default", "values"]
        listed = [*map(column_name, write.listed)]
        defaults = {
            identifier(column.name): text
            for name, column in self._columns.items()
            if (listed or has_no_values) and name not in listed and form_of_call(column.default)
            if (text := self._converted(column, column.default, [form_of_call(column.default)]))
        }
        names, values = ", ".join(defaults), ", ".join(defaults.values())
        if defaults and has_no_values:
            editor.replace(write.source[:2], f"({names}) VALUES ({values})")
        elif defaults and write.listed[-1]:
            editor.output[write.listed[-1][-1].stop - 1] += f", {names}"
            for last in write.row_ends():
                editor.output[last.stop - 1] += f", {values}"

    def _converted(self, column: Column, text: str, forms: list[Form]) -> str | None:
        """Return the conversion of a value that has one of `forms`, or None if it needs none."""
        editor, known = self._editor, self._editor.columns[column]
        forms = [form for form in forms if separator_of(form) or not form]
        if forms and not known and not self.targets.get(column):
            self.targets[column] = forms[0]
        target = known or self.targets.get(column, UNKNOWN)
        separator, layout = separator_of(target), layout_of(target)
        forms = [form for form in forms if layout_of(form) != layout]
        if not (separator and forms):
            return None
        self.targets[column] = target
        if any(separator_of(form) != separator for form in forms):
            text = editor.converted(text, separator)
        fits = layout == " " and all(separator_of(form) == "T" for form in forms)
        if fits or not known or editor.is_irregular([column]):
            return text
        report = f"CASE WHEN {has_other_layout(text, target)} THEN {NEW_LAYOUT}() END"
        return f" coalesce({report}, {text}) "


def _is_movable(nodes: Operand) -> bool:
    """Return whether an expression has the same value in a subquery."""
    pending = [nodes]
    while pending:
        nodes = pending.pop()
        if any(node.word in _IMMOVABLE for node in nodes[:-1]):
            return False
        pending += (node.children for node in nodes if node.children and not result_rows([node]))
    return True


def _stored_texts(column: Column, form: Form, value: str, row: dict[str, str]) -> str:
    """Return a subquery for each unique key, which finds the text of the same time in that key.

    `row` has the SQL for the other columns of the new row.
    """
    if form[-6] in "+-" and not form.endswith("00:00"):
        limits = [text_limit(value, is_upper, False) for is_upper in (False, True)]
    else:
        start = "replace(rtrim(rtrim(mesh_key, '0'), '.'), 'T', mesh_separator)"
        limits = [f">= {start}", f"< {start} || '~'"]
    # LIMIT keeps SQLite from copying the key's expression to each of its uses.
    times = f"""SELECT {time_key(value)} AS mesh_key, mesh_separator
        FROM (SELECT 'T' AS mesh_separator UNION ALL SELECT ' ') LIMIT 2"""
    queries = []
    for key in column.keys:
        # The new names cannot hide those that the values use.
        names = {f"mesh_{number}": name for number, name in enumerate(key) if name in row}
        conditions = [f"{alias} = ({row[name]})" for alias, name in names.items()]
        conditions += (f"mesh_text {limit}" for limit in limits)
        names["mesh_text"] = column.name
        selection = ", ".join(f"{identifier(name)} AS {alias}" for alias, name in names.items())
        queries.append(
            f"""(SELECT mesh_text FROM ({times})
            CROSS JOIN (SELECT {selection} FROM {column.relation})
            WHERE {" AND ".join(conditions)} AND {time_key("(mesh_text)")} = mesh_key)"""
        )
    return ", ".join(queries)
