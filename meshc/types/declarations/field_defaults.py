"""Type checking of the default values of struct fields.

A default is a constant expression. Decoders evaluate it at any time, even before the top-level
`let`s are initialized, so it must not fail, suspend or read a variable.
"""

from collections.abc import Iterable, Iterator

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.constraints.coercions import expect_coercible
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context
from meshc.types.declarations.call_graph import strongly_connected_components
from meshc.types.declarations.default_values import default_value
from meshc.types.environment.declarations import StructInfo, parameter_names
from meshc.types.environment.refs import StructRef, VariantRef, library_name
from meshc.types.environment.scopes import Env, Frame
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, UNIT, TVar, Type, prune, substitute

_LITERALS = (tree.Int, tree.Float, tree.String, tree.Bool, tree.Unit, tree.Atom, tree.Regex)
_CONSTRUCTORS = (
    *("Decimal.from", "List.new", "Map.new", "Queue.new"),
    *("Set.from_list", "Set.new", "String.to_bytes"),
)


def check_defaults(cx: Context) -> None:
    """Check the defaults of the module's structs. Report E0001 and E0055."""
    structs = [info for info in cx.world.current.types.values() if isinstance(info, StructInfo)]
    fields = [(info, name) for info in structs for name in info.defaults]
    for info, name in fields:
        _check_default(cx, info, name)
    _check_cycles(cx, fields)


def _check_default(cx: Context, info: StructInfo, name: str) -> None:
    value = info.defaults[name]
    errors = cx.errors
    cx.level = 1
    mapping: dict[TVar, Type] = {variable: cx.fresh() for variable in info.variables}
    expected = substitute(info.fields[name], mapping)
    actual = infer(cx, Env(None, Frame("module", UNIT, level=cx.level)), value, expected)
    label = f"field `{name}` has type {{expected}}, this has type {{found}}"
    expect_coercible(cx, expected, actual, value.span, label, node=value)
    cx.settle_open()
    cx.level = 0
    if cx.errors > errors:
        return
    for part in _variable_parts(cx, [value]):
        cx.error(
            "E0055",
            f"the default of field `{name}` is not a constant",
            part.span,
            label="not a constant expression",
            helps=[
                "a default can contain literals, `+`, `-` and `*` on numbers, tuples, lists, maps, "
                f"variants, structs, and calls to {', '.join(_CONSTRUCTORS)}",
                "to compute the value, write a function that creates the struct",
            ],
        )
        return
    info.default_values[name] = default_value(cx, value)
    first: dict[TVar, str] = {}
    for parameter, type_ in zip(parameter_names(info.definition), mapping.values(), strict=True):
        pruned = prune(type_)
        required = first.setdefault(pruned, parameter) if isinstance(pruned, TVar) else show(pruned)
        if pruned is not ERROR and (required != parameter or not isinstance(pruned, TVar)):
            cx.error(
                "E0055",
                f"the default of field `{name}` does not fit every `{parameter}`",
                value.span,
                label=f"this requires `{parameter}` to be {required}",
                helps=["use a value such as `None` or `[]`, or remove the default"],
            )


def _variable_parts(cx: Context, nodes: Iterable[tree.Node]) -> Iterator[tree.Node]:
    """Yield the outermost subexpressions of `nodes` that are not constant."""
    for node in nodes:
        match node:
            case tree.Tuple() | tree.List() | tree.Map():
                yield from _variable_parts(cx, children(node))
            case tree.StructLiteral():
                yield from _variable_parts(cx, (field.value for field in node.fields))
            case tree.Call(keywords=()) if _is_constructor(cx, node.callee):
                yield from _variable_parts(cx, node.args)
            case tree.Binary(op="..") if _is_number(node.left) and _is_number(node.right):
                pass
            case _:
                is_variant = isinstance(cx.refs.get(node), VariantRef)
                if not (is_variant or isinstance(node, _LITERALS) or _is_number(node)):
                    yield node


def _is_constructor(cx: Context, callee: tree.Expr) -> bool:
    ref = cx.refs.get(callee)
    return isinstance(ref, VariantRef) or library_name(ref) in _CONSTRUCTORS


def _is_number(node: tree.Node) -> bool:
    match node:
        case tree.Unary(op="-") | tree.Binary(op="+" | "-" | "*"):
            return all(map(_is_number, children(node)))
    return isinstance(node, tree.Int | tree.Float)


def _check_cycles(cx: Context, fields: list[tuple[StructInfo, str]]) -> None:
    """Report defaults that need themselves. No import cycle shares a type, so they are local."""
    numbers = {(info.ref, name): at for at, (info, name) in enumerate(fields)}
    graph = [
        [numbers[key] for key in _omitted_fields(cx, info.defaults[name]) if key in numbers]
        for info, name in fields
    ]
    for group in strongly_connected_components(graph):
        if len(group) > 1 or group[0] in graph[group[0]]:
            (info, name), *others = (fields[at] for at in sorted(group))
            cx.error(
                "E0055",
                f"the default of field `{name}` depends on itself",
                info.defaults[name].span,
                label="this value would be infinite",
                labels=[Label(of.defaults[other].span, "through this") for of, other in others],
                helps=[f"set `{name}` explicitly in the inner `{info.name}`"],
            )


def _omitted_fields(cx: Context, value: tree.Expr) -> Iterator[tuple[StructRef, str]]:
    """Yield the fields that the struct literals inside `value` omit."""
    for node in descendants(value):
        ref = cx.refs.get(node)
        if isinstance(node, tree.StructLiteral) and isinstance(ref, StructRef):
            provided_names = {field.name for field in node.fields}
            yield from ((ref, name) for name in ref.fields if name not in provided_names)
