"""Help for type errors in SQL parameters.

The usual advice for a missing String is interpolation. That would lose the type of a parameter, and
invites SQL injection. A wrapper of `Pool.query` has an ordinary signature, so this module searches
the code for SQL calls. It does so only after an error, and matches functions by their names alone.
An incremental build lacks the bodies of other modules, so their functions are judged by their
parameters. The help is therefore conditional.
"""

from collections.abc import Iterator

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.constraints.sql_values import ENCODE_HELP, is_marker, sql_path
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.environment.refs import ClientRef, FunctionRef, LibraryRef, target_of
from meshc.types.terms.term import STRING, TCon, TFun, TVar, Type, prune

_DATABASES = ("PoolHandle", "PgConn", "SqliteConn")


def argument_help(
    cx: Context, callee: tree.Expr, parameter: Type, actual: Type, span: Span
) -> list[str]:
    """Return help for an argument that the callee may pass to SQL, or else nothing."""
    expected, found, subject = prune(parameter), prune(actual), "it"
    if isinstance(expected, TCon) and expected.built_in in ("List", "Map"):
        if not isinstance(found, TCon) or found.built_in != expected.built_in:
            return []
        expected, found, subject = prune(expected.args[-1]), prune(found.args[-1]), "each value"
    ref = cx.typed.target(callee)
    if expected != STRING or found == STRING or isinstance(ref, LibraryRef):
        return []
    if not _runs_sql(cx, callee if isinstance(ref, FunctionRef | ClientRef) else _item(cx, span)):
        return []
    advice = f"convert {subject} with `Sql.value(…)`" if sql_path(found) else ENCODE_HELP
    return _with_suggestions(
        cx, f"if this is for an SQL statement, {advice}", parameter, actual, span
    )


def item_help(
    cx: Context, hint: Type | None, first: Type, actual: Type, span: Span
) -> list[str] | None:
    """Return help for an item that differs from the first, or None for the usual help.

    `hint` is the expected type of the whole list or map.
    """
    if not cx.explains_errors:
        return None
    expected = prune(hint) if hint is not None else None
    if isinstance(expected, TCon) and expected.args:
        expected = prune(expected.args[-1])
    if is_marker(hint):
        advice = "the items of a list that is one SQL parameter must have the same type"
    elif (expected in (None, STRING) or isinstance(expected, TVar)) and _runs_sql(
        cx, _item(cx, span)
    ):
        is_valid = all(prune(each) == STRING or sql_path(each) for each in (first, actual))
        remedy = "convert each value with `Sql.value(…)`" if is_valid else ENCODE_HELP
        advice = f"if this is for an SQL statement, {remedy}"
    else:
        return None
    return _with_suggestions(cx, advice, first, actual, span)


def _with_suggestions(
    cx: Context, advice: str, expected: Type, actual: Type, span: Span
) -> list[str]:
    usual = cx.suggestions(expected, actual, span)
    return [*(line for line in usual if "interpolation" not in line), advice]


def _item(cx: Context, span: Span) -> tree.Node:
    """Return the top-level item of the module that contains `span`."""
    items = (item for item in cx.scope.tree.items if item.span.start <= span.start < item.span.end)
    return next(items, cx.scope.tree)


def _runs_sql(cx: Context, start: tree.Node) -> bool:
    """Return whether `start`, or code that it names, calls a function that takes SQL values."""
    pending, seen = [start], set[str]()
    while pending:
        for node in descendants(pending.pop()):
            if not isinstance(node, tree.Name | tree.Field):
                continue
            if (library := _library_function(cx, node)) is not None:
                if library.function.binds or library.function.compares:
                    return True
            elif _is_imported_wrapper(cx, node):
                return True
            elif node.name not in seen:
                seen.add(node.name)
                pending += _definitions(cx, node.name)
    return False


def _library_function(cx: Context, node: tree.Name | tree.Field) -> LibraryRef | None:
    if isinstance(ref := target_of(cx.refs.get(node)), LibraryRef):
        return ref
    if isinstance(node, tree.Field) and isinstance(node.object, tree.Name):
        info = library_function(f"{node.object.name}.{node.name}")
        return LibraryRef(info.function) if info else None
    return None


def _is_imported_wrapper(cx: Context, node: tree.Name | tree.Field) -> bool:
    """Return whether `node` is a function of another module that takes a database or Strings."""
    ref, type_ = target_of(cx.refs.get(node)), cx.types.get(node)
    if not isinstance(ref, FunctionRef | ClientRef) or ref.module == cx.scope.name:
        return False
    function = prune(type_) if type_ is not None else None
    return isinstance(function, TFun) and any(map(_suggests_sql, map(prune, function.params)))


def _suggests_sql(parameter: Type) -> bool:
    if not isinstance(parameter, TCon):
        return False
    if parameter.built_in == "List":
        return prune(parameter.args[0]) == STRING
    return parameter.built_in in _DATABASES


def _definitions(cx: Context, name: str) -> Iterator[tree.Node]:
    module = cx.world.modules[cx.scope.name]
    if name in module.services:
        yield module.services[name].definition
    if name in module.functions:
        for overload in module.functions[name].overloads.values():
            yield from overload.clauses
    for (method, _), overload in module.methods.items():
        if method.rpartition(".")[2] == name:
            yield from overload.clauses
