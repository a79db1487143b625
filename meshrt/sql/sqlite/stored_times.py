"""The conversion of stored timestamps to the form of their SQLite column.

Only a value that would add a second form changes. A program that writes one form to each column
therefore reads back its own text, on which its constraints and keys may depend.
"""

from __future__ import annotations

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite.operands import (
    column_name,
)
from meshrt.sql.sqlite.time_columns import (
    ISO,
    NATIVE,
    Column,
    Form,
    form_of_call,
)
from meshrt.sql.sqlite.time_editor import TimeEditor, separator_of
from meshrt.sql.sqlite.writes import Write


def convert_stored_times(editor: TimeEditor, write: Write) -> list[Column]:
    """Convert the values and defaults, and return the columns whose forms must be current.

    These are the columns with a conversion, and those that get their first timestamp.
    """
    converter = _Converter(editor, write)
    converter.convert_values()
    converter.add_defaults()
    return [*converter.targets]


class _Converter:
    def __init__(self, editor: TimeEditor, write: Write) -> None:
        self._editor = editor
        self._write = write
        self._columns = {
            column.name.lower(): column
            for column in reversed(editor.columns)
            if column.table.lower() == write.table
            and write.database in ("", column.database.lower())
        }
        self.targets: dict[Column, Form] = {}

    def convert_values(self) -> None:
        editor, write = self._editor, self._write
        is_total = not write.source and all(n.word not in ("where", "limit") for n in write.nodes)
        for name, value in write.values(editor.uses.tables.get(write.table, ())):
            if name not in self._columns or not value:
                continue
            column, forms = self._columns[name], editor.forms(value)
            # An UPDATE of all rows may compute another form.
            if is_total and (not forms or form_of_call(editor.original(value))):
                continue
            is_computed = value[1:] or value[0].children or column_name(value)
            if not forms and is_computed and editor.columns[column]:
                forms = [ISO, NATIVE]
            if text := self._converted(column, editor.text(value), forms):
                editor.replace(value, text)

    def add_defaults(self) -> None:
        editor, write = self._editor, self._write
        has_no_values = [node.word for node in write.source[:2]] == ["default", "values"]
        listed = [*map(column_name, write.listed)]
        defaults = {
            identifier(column.name): text
            for name, column in self._columns.items()
            if (listed or has_no_values) and name not in listed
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
        for form in filter(separator_of, forms):
            target = self._editor.columns[column] or self.targets.setdefault(column, form)
            if separator_of(target) not in ("", separator_of(form)):
                self.targets[column] = target
                return self._editor.converted(text, separator_of(target))
        return None
