"""The rules for the relation of an entity's view (E0086).

The rules are those of the stricter database, so a view that compiles works on both stores.
"""

import re
from typing import Final

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.derived import column_type, is_nested_option
from meshc.types.declarations.view_clauses import SIGNATURE, report
from meshc.types.environment.declarations import ServiceInfo, StructInfo, ViewInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, Type, built_in_name, option_of, type_argument

_MAX_NAME_BYTES: Final = 63
"""The size of the name of a view or a column.

Limit (views, bytes): The program does not compile (E0086).

PostgreSQL truncates longer identifiers.
"""

_MAX_COLUMNS: Final = 250
"""The columns of a view, besides `key`.

Limit (views, columns): The program does not compile (E0086).

With the limits of this module and of `meshrt.durable.entities.rules.view`, rows and index entries
fit in a page.
"""

_MAX_INDEX_COLUMNS: Final = 16
"""The columns of one `@index`.

Limit (views, columns): The program does not compile (E0086).
"""

_RESERVED_PREFIXES: Final = {"_mesh": "the store", "sqlite_": "SQLite", "pg_": "PostgreSQL"}
_SYSTEM_COLUMNS: Final = ("cmax", "cmin", "ctid", "tableoid", "xmax", "xmin")

_INDEX: Final = re.compile(r"@\s*index\b")
_WORD_BOUNDARY: Final = re.compile(r"(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")


def relation_name(stored_name: str) -> str:
    """Return the relation for a struct's stored name: `Main.HTTPLog` becomes `http_log`."""
    return _WORD_BOUNDARY.sub("_", stored_name.rpartition(".")[2]).lower()


def check_index_placement(cx: Context) -> None:
    """Report `@index` on a function that is called `view`, but is not a member of a service."""
    if not _INDEX.search(cx.source.text):
        return
    members: set[tree.Node] = set()
    for node in descendants(cx.scope.tree):
        if isinstance(node, tree.ServiceDef):
            members.update(node.functions)
        elif isinstance(node, tree.FunctionDef) and node.indexes and node not in members:
            report(
                cx,
                "`@index` is allowed only on the `view` function of an entity",
                node.indexes[0].span,
                "this function is not a member of an entity",
                "move the function into an `@entity service`, or remove `@index`",
            )


def row_struct(cx: Context, result: Type) -> StructInfo | None:
    """Return the struct that a view's result type is or holds in an Option, or None."""
    row = type_argument(result, "Option", 0) or result
    return None if built_in_name(row) else cx.world.struct(row)


def check_relation(cx: Context, service: ServiceInfo, view: ViewInfo) -> None:
    """Check the result type and the indexes of a view, and complete `view` with its relation."""
    first, row = view.clauses[0], view.row
    span = first.name_span if first.result is None else first.result.span
    if row is None or "Row" not in row.derives:
        _report_result(cx, view, span)
        return
    view.name = relation_name(row.stored_name)
    _check_name(cx, service, view.name, row, span)
    _check_columns(cx, row, span)
    view.columns = tuple(
        (name, *column) for name, type_ in row.fields.items() if (column := column_type(type_))
    )
    indexes: dict[tuple[str, ...], Span] = {}
    for index in (index for clause in view.clauses for index in clause.indexes):
        _check_index(cx, service, row, index)
        names = tuple(name for name, _ in index.fields)
        if (earlier := indexes.setdefault(names, index.span)) != index.span:
            message = f"`@index({', '.join(names)})` is repeated"
            cx.redefinition(message, index.span, earlier, "remove one of them", "E0086")
    view.indexes = tuple(sorted(indexes))


def _report_result(cx: Context, view: ViewInfo, span: Span) -> None:
    if (info := view.row) is not None:
        report(
            cx,
            f"`{info.name}` must derive `Row` to be the result of `view`",
            span,
            "the fields of this struct become columns",
            f"add `Row` to `deriving(…)` after the `end` of `{info.name}`",
            Label(info.definition.name_span, "defined here", info.source),
        )
    elif view.result not in (ERROR, option_of(ERROR)):
        message = "`view` must return a struct that derives `Row`, or an Option of it"
        report(cx, message, span, f"the result has type {show(view.result)}", SIGNATURE)


def _check_name(cx: Context, service: ServiceInfo, name: str, row: StructInfo, span: Span) -> None:
    problem = _length_problem(name)
    for prefix, owner in _RESERVED_PREFIXES.items():
        if name.startswith(prefix):
            problem = f"{owner} reserves the names that start with `{prefix}`"
    if problem:
        help_ = f"rename `{row.name}`" + (" in its `@stored`" if row.has_stored_name else "")
        report(cx, f"a view cannot have the name `{name}`", span, problem, help_)
        return
    for module in (*cx.world.program.having("view_names"), cx.world.current):
        if (other := module.view_names.get(name)) is not None:
            report(
                cx,
                f"two views have the name `{name}`",
                span,
                f"the view of `{module.name}.{other}` has this name too",
                "a view is named after its struct, so each entity needs its own struct name",
            )
            return
    cx.world.current.view_names[name] = service.name


def _check_columns(cx: Context, row: StructInfo, span: Span) -> None:
    if not 0 < len(row.fields) <= _MAX_COLUMNS:
        message = f"a view must have 1 to {_MAX_COLUMNS} columns besides `key`"
        label = f"`{row.name}` has {len(row.fields)} fields"
        report(cx, message, span, label, "declare the fields that the queries need")
    # SQLite compares the names of columns without regard to case.
    first_names: dict[str, str] = {}
    for name in row.fields:
        folded, problem = name.lower(), _length_problem(name)
        advice = "rename the field"
        if is_nested_option(row.fields[name]):
            problem, advice = "`None` and `Some(None)` would both be NULL", "use a single Option"
        elif folded == "key":
            problem = "the column `key` is reserved for the entity's key"
        elif folded.startswith("_mesh"):
            problem = "the store reserves the names that start with `_mesh`"
        elif folded in _SYSTEM_COLUMNS:
            problem = "PostgreSQL has a system column with this name"
        elif (earlier := first_names.setdefault(folded, name)) != name:
            problem = f"SQLite cannot distinguish this name from `{earlier}`"
        if problem:
            report(
                cx,
                f"a view cannot have the column `{name}`",
                span,
                f"the fields of `{row.name}` become columns",
                advice,
                Label(row.spans[name], problem, row.source),
            )


def _length_problem(name: str) -> str:
    size = len(name.encode())
    if size <= _MAX_NAME_BYTES:
        return ""
    return f"the name has {size} bytes, but the limit of PostgreSQL is {_MAX_NAME_BYTES}"


def _check_index(cx: Context, service: ServiceInfo, row: StructInfo, index: tree.ViewIndex) -> None:
    if len(index.fields) > _MAX_INDEX_COLUMNS:
        message = f"an index can have at most {_MAX_INDEX_COLUMNS} columns"
        label = f"this has {len(index.fields)}"
        report(cx, message, index.span, label, "keep the columns that select the fewest rows")
    seen: set[str] = set()
    for name, span in index.fields:
        if name == "key" and service.is_keyless:
            message = f"the view of `{service.name}` has no column `key`"
            report(cx, message, span, "this entity has no key", "remove `key`")
        elif name == "key" and not seen:
            help_ = "put it after the columns that the query sorts by, as in `@index(placed, key)`"
            report(cx, "an index cannot start with `key`", span, "it always has an index", help_)
        elif name != "key" and name not in row.fields:
            help_ = f"the fields are {', '.join(f'`{field}`' for field in row.fields)}"
            report(cx, f"`{row.name}` has no field `{name}`", span, "not a column", help_)
        elif name in seen:
            message = f"the index lists `{name}` twice"
            report(cx, message, span, "listed again here", "remove one of them")
        seen.add(name)
