"""The timestamps among the operands of a SQLite statement, and the SQL that converts them."""

from __future__ import annotations

from itertools import pairwise
from typing import Final, NamedTuple

from meshrt.sql.sqlite.column_search import Column
from meshrt.sql.sqlite.numbers import Uses
from meshrt.sql.sqlite.operands import (
    Node,
    Operand,
    Sources,
    column_name,
    merged_aliases,
    selects,
    star_aliases,
)
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.schema import Schema
from meshrt.sql.sqlite.time_columns import (
    Form,
    Variety,
    form_of,
    form_of_call,
    separator_of,
)

# The date functions round to milliseconds, so the fraction of the second is converted separately.
_ANY_FORM: Final = (
    "WHEN ({0}) GLOB '????-*' THEN"
    " strftime('%Y-%m-%dT%H:%M:%S', substr({0}, 1, 19) || ltrim(substr({0}, 20), '.0123456789'))"
    " || substr(printf('%.6f', '0' || substr({0}, 20, 7)), 2)"
)
_USUAL_FORMS: Final = (
    "WHEN {0} GLOB '????-??-??T??:??:??.???Z' THEN substr({0}, 1, 23) || '000' "
    "WHEN {0} GLOB '????-??-?? ??:??:??' THEN replace({0}, ' ', 'T') || '.000000' "
)
_KEY_TO_ISO: Final = "replace({} || 'Z', '000Z', 'Z')"
_ISO_TO_NATIVE: Final = " replace(rtrim(replace({}, '.000Z', ''), 'Z'), 'T', ' ') "

NOW: Final = "current_timestamp"


class Times(NamedTuple):
    """The timestamps that one execution of a statement can meet.

    Attributes:
        instants: The placeholder of each DateTime, such as `?2`, and its form. That is
            `UNKNOWN` outside the years of SQLite.
        parameters: The placeholder and the form of each String that is a timestamp.
        columns: Each timestamp column, with its form.
        is_canonical: Whether Mesh wrote all columns, so that they have a `T` and no offset.
        varieties: The columns that are known to have several layouts.
    """

    instants: tuple[tuple[str, Form], ...]
    parameters: tuple[tuple[str, Form], ...]
    columns: tuple[tuple[Column, Form], ...]
    is_canonical: bool
    varieties: tuple[tuple[Column, Variety], ...] = ()


class TimeEditor:
    """A statement whose operands can be replaced.

    Attributes:
        output: The current text of each token.
        tables: The tables that the statement may use, without its views.
        visible: The `columns` of the tables that the statement names.
        copies: The columns whose values a trigger copies to each column.
        consulted: The columns for which `Times.varieties` may have affected the output.
    """

    def __init__(
        self,
        tokens: list[str],
        sequences: list[list[Node]],
        uses: Uses,
        schema: Schema,
        times: Times,
    ) -> None:
        self.tokens = tokens
        self.output = tokens.copy()
        self.sources = Sources(sequences, uses.column_storages)
        for nodes in sequences if "select" in uses.names else ():
            for name, value in (*merged_aliases(nodes), *star_aliases(nodes, uses.tables)):
                self.sources.aliases.setdefault(name, []).append(value)
        self.uses = uses
        definitions = (each for name in uses.names for each in schema.definitions.get(name, ()))
        self.tables = {each.name.lower(): each for each in definitions if each.kind == "table"}
        self.instants = dict(times.instants)
        self.parameters = dict(times.parameters) | self.instants
        self.columns = dict(times.columns)
        self.visible = [column for column in self.columns if column.table.lower() in uses.names]
        self.is_canonical = times.is_canonical
        self.varieties = dict(times.varieties)
        self._selects = [each for nodes in reversed(sequences) for each in selects(nodes)]
        self.copies: dict[Column, list[Column]] = {}
        self.consulted: dict[Column, Form] = {}
        words = (
            token.lower().strip('"`[]') for token in tokens if token.lower() not in (" ", "as")
        )
        # These include each table with its alias.
        self.neighbours = set(pairwise(words))

    def forms(self, operand: Operand, *, with_strings: bool = True) -> list[Form]:
        """Return the forms of the timestamps that an operand can be."""
        results = self.sources.results(operand)
        return [
            form for each in results for form in self.own_forms(each, with_strings=with_strings)
        ]

    def own_forms(self, result: Operand, *, with_strings: bool = True) -> list[Form]:
        """Return the forms of one of the `Sources.results` of an operand."""
        words = [node.word for node in result]
        if words[1:] in ([], ["("]) and (form := form_of_call(self.original(result))):
            return [form]
        if column_name(result) or len(words) > 1 or not with_strings:
            return [self.columns[column] for column in self.named(result)]
        form = self.parameters.get(words[0]) or form_of(words[0].strip("'").upper())
        return [form] if form else []

    def named(self, operand: Operand) -> list[Column]:
        """Return the timestamp columns that a name may refer to."""
        name, alias = column_name(operand), column_name(operand[-3:-2])
        named = [column for column in self.visible if column.name.lower() == name]
        if named and alias:
            tables = [t for t in self.tables if t == alias or (t, alias) in self.neighbours]
            return [column for column in named if column.table.lower() in tables or not tables]
        return self.local_columns(operand) or named

    def local_columns(self, operand: Operand) -> list[Column]:
        """Return the timestamp columns with an unqualified name in the tables of its SELECT."""
        if len(operand) != 1 or not (name := column_name(operand)):
            return []
        tables = next((names for span, names in self._selects if operand[0].start in span), [])
        return [c for c in self.columns if c.name.lower() == name and c.table.lower() in tables]

    def origins(self, values: list[Operand]) -> list[Column]:
        """Return the timestamp columns that these values can come from."""
        results = (result for value in values for result in self.sources.results(value))
        return [column for result in results for column in self.named(result)]

    def variety(self, columns: list[Column]) -> Variety:
        """Return the greatest variety of these columns."""
        columns = [*columns, *(each for c in columns for each in self.copies.get(c, ()))]
        self.consulted |= {c: self.columns[c] for c in columns if separator_of(self.columns[c])}
        return max([Variety.REGULAR, *(self.varieties.get(c, Variety.REGULAR) for c in columns)])

    def is_instant(self, operand: Operand) -> bool:
        """Return whether an operand can be a DateTime or the current time."""
        for result in self.sources.results(operand):
            words = [node.word for node in result]
            if words == ["datetime", "("]:
                words = [n.word.replace("'now'", NOW) for n in result[1].children[:1]]
            if len(words) == 1 and (words[0] == NOW or words[0] in self.instants):
                if not self.instants.get(words[0], True):
                    raise ParameterTypeError("SQLite compares only times in the years 1 to 9999")
                return True
        return False

    def converted(self, text: str, separator: str) -> str:
        """Return the SQL that converts a timestamp with the other separator."""
        iso = text if text in self.instants else _KEY_TO_ISO.format(time_key(text))
        converted = iso if separator == "T" else _ISO_TO_NATIVE.format(iso)
        other = f"substr({text}, 11, 1) = '{' ' if separator == 'T' else 'T'}'"
        return f" coalesce(CASE WHEN {other} THEN {converted} END, {text}) "

    def original(self, operand: Operand) -> str:
        """Return the text of an operand before any replacement."""
        return "".join(self.tokens[operand[0].start : operand[-1].stop])

    def text(self, operand: Operand) -> str:
        """Return the current text of an operand."""
        return "".join(self.output[operand[0].start : operand[-1].stop])

    def replace(self, operand: Operand, text: str) -> None:
        """Replace an operand. Its parts have no text afterwards."""
        start, stop = operand[0].start, operand[-1].stop
        self.output[start:stop] = [text, *[""] * (stop - start - 1)]


def time_key(value: str) -> str:
    """Return the SQL for the key of a timestamp, which is NULL for any other value."""
    is_column = "(" not in value and "?" not in value
    return f" CASE {_USUAL_FORMS * is_column}{_ANY_FORM} END ".format(value)


def sort_key(value: str) -> str:
    """Return the SQL for the key of a timestamp, which keeps any other value."""
    return f" coalesce({time_key(value)}, {value}) "


def text_limit(instant: str, is_upper: bool, is_canonical: bool) -> str:
    """Return a comparison that holds for every text that is not beyond `instant`."""
    # SQLite accepts offsets below 15 hours, and returns NULL outside the years 0 to 9999.
    margin, separator = ("2 seconds", "T") if is_canonical else ("15 hours", " ")
    if is_upper:
        return f"< coalesce(strftime('%Y-%m-%dT%H:%M:%S', {instant}, '+{margin}'), '~')"
    return f">= coalesce(strftime('%Y-%m-%d{separator}%H:%M:%S', {instant}, '-{margin}'), '')"
