"""The sorting and grouping of SQLite timestamps whose text has several layouts.

Such values are replaced with their keys. Where SQL allows no expression, or a key would change the
result, they get a collation, which is much slower because it calls Python. Neither uses an index.
"""

from __future__ import annotations

from functools import lru_cache
from itertools import pairwise
from typing import Final

from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.operands import COMPOUNDS, Node, Operand, column_name, items, select_rows
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.schema import Storage
from meshrt.sql.sqlite.time_columns import NUMBER, Variety, form_of, layout_of
from meshrt.sql.sqlite.time_editor import TimeEditor, sort_key
from meshrt.sql.timestamps import parse_timestamp, timestamp_text

COLLATION: Final = "mesh_time"


def compare_times(first: str, second: str) -> int:
    """Return -1, 0 or 1 for the order of two strings, in which timestamps sort by time."""
    first, second = _collation_key(first), _collation_key(second)
    return (first > second) - (first < second)


@lru_cache(1024)
def _collation_key(text: str) -> str:
    instant = parse_timestamp(text) if form_of(text) else None
    return text if instant is None else timestamp_text(instant).removesuffix("Z")


def rewrite_aggregates(editor: TimeEditor, nodes: list[Node]) -> None:
    """Rewrite the calls of `min`, `max` and `f(DISTINCT …)` among `nodes`."""
    for at, (name, call) in enumerate(pairwise(nodes)):
        is_distinct = [node.word for node in call.children[:1]] == ["distinct"]
        if not (is_distinct or name.word in ("min", "max")) or len(items([call])) != 1:
            continue
        value = [node for node in call.children if node.word not in ("distinct", "all")]
        if not value or not _is_unordered(editor, [value]):
            continue
        has_clause = any(node.word in ("filter", "over") for node in nodes[at + 2 : at + 3])
        if is_distinct or has_clause or not _is_text(editor, value):
            _collate(editor, value)
        else:
            text = editor.text(value)
            prefixed = f"printf('%!-26.26s', {sort_key(text)}) || {text}"
            editor.replace([name, call], f" substr({name.word}({prefixed}), 27) ")


def rewrite_orderings(editor: TimeEditor, nodes: list[Node]) -> None:
    """Rewrite the clauses with BY, and the columns of a DISTINCT or compound query.

    Raises `ParameterTypeError` if the position of a column leaves its collation unknown.
    """
    rows, words = select_rows(nodes), [node.word for node in nodes]
    clauses = operands.split(nodes, "select", "from", "by")
    selected = next((part for word, part in clauses if word == "select"), [])
    aliases = {name: value for name, value in reversed([*operands.aliases(selected)]) if name}
    has_star = any(map(operands.has_star, rows))
    is_join = any(n.word in ("join", ",") for word, part in clauses if word == "from" for n in part)
    for is_order, term in operands.sort_terms(nodes):
        word, name = (term[0].word, column_name(term)) if len(term) == 1 else ("", "")
        value = aliases.get(name, term) if is_order else term
        if word.isascii() and word.isdigit():
            earlier = [
                row for row in rows if any(v[0].start < term[0].start for v in row if v)
            ] or [[]]
            listed = earlier[0 if is_order else -1][: int(word[:9])]
            if operands.has_star(listed):
                _collate_position(editor, term)
                continue
            value = listed[-1] if listed else []
        is_compound = is_order and not {*words}.isdisjoint(COMPOUNDS)
        if (is_compound and not has_star) or not _is_unordered(editor, [value]):
            continue
        # In an expression, a name that `a.*` defines can be ambiguous.
        if is_compound or (name and has_star and is_join):
            _collate(editor, term)
        else:
            editor.replace(term, sort_key(editor.text(value)))
    if any(
        (word, after) == ("select", "distinct")
        or (word in COMPOUNDS and (after != "all" or "order" in words))
        for word, after in pairwise(words)
    ):
        for column in zip(*rows, strict=False):
            values = [*filter(operands.is_whole, column)]
            if _is_unordered(editor, values):
                _merge(editor, values)


def _merge(editor: TimeEditor, values: list[Operand]) -> None:
    """Make the values of a result column comparable, if possible without the collation."""
    native = {layout for layout in _layouts(editor, values) if layout[0] == " "}
    is_convertible = native == {" "} and editor.variety(editor.origins(values)) < Variety.ANY
    for value in values:
        if is_convertible:
            editor.replace(value, editor.converted(editor.text(value), " "))
        else:
            _collate(editor, value)


def _collate_position(editor: TimeEditor, position: Operand) -> None:
    """Add the collation to a position in a `*`, which may be that of any column."""
    layouts = {*map(layout_of, editor.columns.values())} - {""}
    is_mixed = len(layouts) > 1 and (editor.sources.aliases or editor.uses.names.keys() & COMPOUNDS)
    if is_mixed or editor.variety([*editor.columns]):
        if any("collate" in table.words for table in editor.tables.values()):
            raise ParameterTypeError(
                "cannot sort a * by position, because its timestamps have several forms: "
                "use the name of the column"
            )
        _collate(editor, position)


def _is_unordered(editor: TimeEditor, values: list[Operand]) -> bool:
    """Return whether the text of these values may not sort by time."""
    if len(values) == 1 and (columns := editor.local_columns(values[0])):
        return bool(editor.variety(columns))
    return len(_layouts(editor, values)) > 1 or bool(editor.variety(editor.origins(values)))


def _layouts(editor: TimeEditor, values: list[Operand]) -> set[str]:
    """Return the layouts of these values, unless all are Strings."""
    if not any(editor.forms(v, with_strings=False) or editor.is_instant(v) for v in values):
        return set()
    results = [result for value in values for result in editor.sources.results(value)]
    # A single name refers to one table, unless a compound query merges several.
    if len(results) == 1 and editor.uses.names.keys().isdisjoint(COMPOUNDS):
        return set()
    # An alias hides the columns that have its name in other SELECTs.
    visible = [
        result
        for result in results
        if column_name(result) not in editor.sources.aliases or len(editor.named(result)) < 2
    ]
    forms = (form for result in visible or results for form in editor.own_forms(result))
    return {*map(layout_of, forms)} - {""}


def _is_text(editor: TimeEditor, value: Operand) -> bool:
    storages = editor.uses.column_storages
    return NUMBER not in editor.forms(value) and all(
        storages.get(column_name(result), {Storage.ANY}) <= {Storage.TEXT, Storage.OTHER}
        for result in editor.sources.results(value)
    )


def _collate(editor: TimeEditor, value: Operand) -> None:
    editor.replace(value, f"{editor.text(value)} COLLATE {COLLATION} ")
