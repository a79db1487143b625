"""The rewriting of SQLite statements that compare, sort or store timestamps.

SQLite stores a timestamp as text in one of several forms (https://sqlite.org/lang_datefunc.html).
`2026-01-01 23:00:00`, which `CURRENT_TIMESTAMP` writes, sorts before `2026-01-01T01:00:00.000Z`.
A statement is therefore rewritten in two ways:

* A stored timestamp gets the form of its column, so that ORDER BY and UNIQUE can use the text.
  `time_order` sorts the values whose text still differs.
* Compared timestamps of different forms become *keys*: the time in UTC, in one form. An added
  condition on the text of a column lets SQLite use the column's index.

The conversion is SQL, because a Python function would wait for the GIL in every row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import pairwise
from typing import Final, NamedTuple

from meshrt.sql.fragment import identifier
from meshrt.sql.sqlite import operands
from meshrt.sql.sqlite.column_search import Column
from meshrt.sql.sqlite.nested_json import keep_nested_json, select_quoted
from meshrt.sql.sqlite.operands import (
    Comparison,
    Node,
    Operand,
    column_name,
    items,
    result_rows,
)
from meshrt.sql.sqlite.parameter_types import MISMATCH, ParameterTypeError
from meshrt.sql.sqlite.schema import Storage, storage_of
from meshrt.sql.sqlite.scope import Scope
from meshrt.sql.sqlite.stored_times import Converter
from meshrt.sql.sqlite.time_columns import NUMBER, UNKNOWN, Form, separator_of
from meshrt.sql.sqlite.time_editor import NOW, TimeEditor, Times, sort_key, text_limit, time_key
from meshrt.sql.sqlite.time_order import rewrite_aggregates, rewrite_orderings
from meshrt.sql.sqlite.time_rules import (
    assume_trigger_writes,
    check_joins,
    check_link,
    check_view_write,
)

_DATE: Final = "0000-00-00"
_AFTER_UNNAMED: Final = (*operands.COMPOUNDS, ",", ";", "from", "where", "order", "limit")
_CHOICES: Final = ("min", "max", "nullif")
_UPPER_LIMITS: Final = ("<", "<=", "=", "==")
_LOWER_LIMITS: Final = (">", ">=", "=", "==")


class Rewritten(NamedTuple):
    """A statement to execute.

    Attributes:
        consulted: The columns that `Times.varieties` must be correct for, with their forms.
        written: The columns whose forms must not change before the statement runs.
        is_migration: As in `Converter`.
    """

    sql: str
    consulted: Sequence[tuple[Column, Form]] = ()
    written: Sequence[Column] = ()
    is_migration: bool = False


def rewrite_times(scope: Scope, times: Times) -> Rewritten:
    """Rewrite a statement for these timestamps.

    Raises:
        ParameterTypeError: SQLite cannot compare or cast a timestamp.
    """
    editor = TimeEditor(scope.tokens, scope.sequences, scope.uses, scope.schema, times)
    assume_trigger_writes(editor, scope.links)
    sorts = scope.uses.names.keys() & operands.SORTS
    subqueries = keep_nested_json(editor, scope.sequences) if sorts else []
    # An operand is copied after the comparisons inside it have been rewritten.
    for nodes in reversed(scope.sequences):
        check_joins(editor, nodes)
        if sorts:
            rewrite_aggregates(editor, nodes)
        _rewrite_calls(editor, nodes)
        for keyword, part in operands.split(nodes, "conflict", "do"):
            # The target of ON CONFLICT must have the text of its partial index.
            if keyword != "conflict" or [node.word for node in part[:2]] != ["(", "where"]:
                _rewrite_comparisons(editor, part)
        if sorts:
            rewrite_orderings(editor, nodes)
        if subquery := next((each for each in subqueries if each[0].children is nodes), None):
            select_quoted(editor, subquery)
        else:
            _keep_names(editor, nodes)
    converter = Converter(editor, scope)
    if scope.write:
        converter.convert(scope.write)
    if not converter.is_migration:
        _check_links(editor, scope, converter.stored)
    consulted = [*editor.consulted.items()]
    return Rewritten(
        scope.text(editor.output), consulted, converter.targets, converter.is_migration
    )


def _check_links(editor: TimeEditor, scope: Scope, stored: dict[Column, list[Form]]) -> None:
    """Check the comparisons of the schema that the statement evaluates."""
    for link in scope.links:
        written = [column for column in link.columns if column in stored]
        if link.rule and link.rule.kind == "trigger":
            is_evaluated = link.rule in scope.triggers
        else:
            # An INSERT leaves the other columns NULL.
            has_both = "update" in scope.uses.names or link.forms or written[1:]
            is_evaluated = bool(written and has_both)
        if is_evaluated:
            added = [form for column in written for form in stored[column]]
            check_link(editor, link, added, scope.links)
            if scope.write and scope.write.table not in editor.tables:
                check_view_write(editor, link)


def _keep_names(editor: TimeEditor, nodes: list[Node]) -> None:
    """Add an alias to each rewritten result column that has none."""
    following = {node.stop: after.word for node, after in pairwise([*nodes, Node(";", 0, 0)])}
    for row in operands.select_rows(nodes) if "into" not in following.values() else ():
        for value in filter(None, row):
            # A condition includes its alias.
            has_alias = not operands.is_whole(value) and any(n for n, _ in operands.aliases(value))
            is_unnamed = following.get(value[-1].stop) in _AFTER_UNNAMED and not has_alias
            if is_unnamed and editor.text(value) != editor.original(value):
                name = editor.original(value[-1:] if column_name(value) else value)
                alias, after = name if column_name(value) else identifier(name), value[-1].stop
                editor.output[after] = f" AS {alias} {editor.output[after]}"


def _rewrite_calls(editor: TimeEditor, nodes: list[Node]) -> None:
    for name, parentheses in pairwise(nodes):
        if name.word == "cast":
            parts = [part for _, part in operands.split(parentheses.children, "::")]
            storage = storage_of(editor.text(parts[-1])) if parts[-1] else Storage.TEXT
            if storage is Storage.OTHER and editor.is_instant(parts[0]):
                raise ParameterTypeError("SQLite would cast a time to its year: remove the CAST")
        arguments = items([parentheses]) if name.word in _CHOICES else []
        if len(arguments) > 1 and all(arguments) and (convert := _conversion(editor, arguments)):
            texts = [*map(editor.text, arguments)]
            keys = [*map(convert, texts)]
            arms = (f"WHEN {key} THEN {text}" for key, text in zip(keys, texts, strict=True))
            choice = f" CASE {name.word}({','.join(keys)}) {' '.join(arms)} END "
            editor.replace([name, parentheses], choice)


def _rewrite_comparisons(editor: TimeEditor, nodes: list[Node]) -> None:
    by_left: dict[int, list[Comparison]] = {}
    for each in filter(_compares_values, operands.comparisons(nodes)):
        by_left.setdefault(each.left[0].start, []).append(each)
    searches: list[tuple[Sequence[Node], str, str]] = []
    for group in by_left.values():
        left = group[0].left
        is_ordering = group[0].operator in operands.ORDERINGS
        convert = _conversion(editor, [left, *(each.right for each in group)], is_ordering)
        # The text of a date sorts before both forms of all its times.
        is_date = group[0].operator in ("<", ">=") and editor.forms(group[0].right) == [_DATE]
        if convert is None or (is_date and all(map(separator_of, editor.forms(left)))):
            continue
        for each in group:
            searches += ((each.extent, *search) for search in _searches(editor, each))
            right = editor.text(each.right)
            if each.operator == "in" and not (each.is_item or each.is_part):
                key = convert("v")
                right = f"(WITH mesh_rows (v) AS {right} SELECT {key} FROM mesh_rows)"
            else:
                right = convert(right)
            editor.replace(each.right, right)
        editor.replace(left, convert(editor.text(left)))
    for extent, before, after in searches:
        editor.output[extent[0].start] = f" ({before} AND {editor.output[extent[0].start]}"
        editor.output[extent[-1].stop - 1] += f" AND {after}) "


def _conversion(
    editor: TimeEditor, compared: list[Operand], is_ordering: bool = True
) -> Callable[[str], str] | None:
    """Return the function that converts each operand, or None if SQLite can compare them."""
    if any(map(editor.is_instant, compared)):
        # A literal, as in `coalesce(at, 0)`, is meant to be before or after all times.
        results = (r for each in compared for r in editor.sources.results(each) if r is not each)
        literals = [editor.original(r) for r in results if r[0].word[0] in "'0" and not r[1:]]
        return partial(_checked_key, editor, literals=", ".join(literals))
    times = [*filter(None, map(editor.forms, compared))]
    forms = {form for each in times for form in each}
    # Beside a TEXT column or each other, Strings are text.
    is_typed = any(editor.forms(operand, with_strings=False) for operand in compared)
    if (
        len(times) < max(2, sum(each[0].word != "null" for each in compared))
        or (len(forms) < 2 and _is_regular(editor, compared, is_ordering))
        or not is_typed
        or (NUMBER in forms and all({NUMBER, UNKNOWN} & {*each} for each in times))
    ):
        return None
    if NUMBER in forms:
        return partial(_checked_key, editor)
    return sort_key


def _is_regular(editor: TimeEditor, compared: list[Operand], is_ordering: bool) -> bool:
    # The new row of an upsert is not in the column yet.
    results = (result for each in compared for result in editor.sources.results(each))
    if any(column_name(result[:1]) == "excluded" for result in results):
        return False
    return editor.variety(editor.origins(compared)).can_compare(is_ordering=is_ordering)


def _searches(editor: TimeEditor, comparison: Comparison) -> Iterator[tuple[str, str]]:
    """Yield the conditions on a column that follow from a comparison, in pairs.

    The first one rejects most rows before their conversion. The second one can use an index,
    and follows the comparison, which thus checks every value that SQLite reads.
    """
    for column, instant, is_upper in _limits(comparison):
        if (name := column_name(column)) in ("", NOW) or not editor.forms(instant):
            continue
        value, time = editor.text(column), editor.text(instant)
        narrow, wide = (f"{value} {text_limit(time, is_upper, each)}" for each in (True, False))
        is_stored = all(column_name(r) not in ("", NOW) for r in editor.sources.results(column))
        if editor.is_canonical and is_stored:
            yield "1", narrow
            continue
        is_text = is_stored and editor.uses.column_storages.get(name) == {Storage.TEXT}
        if not (is_upper or is_text or all(map(separator_of, editor.forms(column) or [UNKNOWN]))):
            # Numbers sort before all text, and the comparison must reject them.
            wide = f"({wide} OR unlikely({value} < ''))"
        yield f"({narrow} OR {value} NOT GLOB '??????????T??:??:*Z')", wide


def _checked_key(editor: TimeEditor, text: str, literals: str = "") -> str:
    # Without the check, SQLite evaluates a parameter only once.
    if text in editor.instants:
        return time_key(text)
    kept = f"WHEN ({text}) IN ({literals}) THEN {text}" * bool(literals)
    return f" coalesce({time_key(text)}, CASE {kept} WHEN ({text}) NOTNULL THEN {MISMATCH}() END) "


def _compares_values(comparison: Comparison) -> bool:
    """Return whether the result is a truth value, and the left operand is not one itself."""
    operator, left, right, *_ = comparison
    is_chained = any(node.word in operands.COMPARISONS for node in left)
    is_empty = operator == "in" and items(right) == [[]]
    return bool(left and right) and operator != "nullif" and not (is_chained or is_empty)


def _limits(comparison: Comparison) -> list[tuple[Operand, Operand, bool]]:
    """Return the inequalities that a comparison implies, as (value, limit, is the upper limit)."""
    operator, left, right, _, is_part, extent = comparison
    words = [node.word for node in extent]
    is_first = not is_part or left == (items([extent[0]]) or [left])[0]
    if "not" in words or not is_first or any(result_rows([node]) for node in extent):
        return []
    if operator == "between" and "and" in words:
        operator = ">=" if right[0].start < extent[words.index("and")].start else "<="
    sides = [True] * (operator in _UPPER_LIMITS) + [False] * (operator in _LOWER_LIMITS)
    return [each for side in sides for each in ((left, right, side), (right, left, not side))]
