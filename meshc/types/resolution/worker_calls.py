"""Rules for the `@python` functions that can run in a worker process (E0089)."""

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.foreign.expressions import free_names, imported_part
from meshc.types.resolution.sendable import data_help, declared_classes, find_unstorable
from meshc.types.terms.term import TFun, TTuple, children, free_variables
from meshc.types.typed import PythonCall

_NODE_OPTIONS = frozenset({"here", "thread", "trio", "with"})


def record_call(cx: Context, node: tree.PythonCode) -> None:
    """Add a function to `TypedModule.python_calls`, and check its `:worker` or `:process`."""
    signature = cx.typed.foreign[node]
    option = next((option for option in node.options if option in _NODE_OPTIONS), None)
    obstacle = f"it has the option `:{option}`" if option else _find_object(cx, node, signature)
    demand = next((option for option in node.options if option in ("worker", "process")), "")
    if demand and obstacle and not option:
        cx.error(
            "E0089",
            f"a `:{demand}` function can take and return only data",
            node.span,
            label=obstacle,
            helps=[
                f"declare a Python function that takes and returns data, or remove `:{demand}`",
                *data_help(cx.world, TTuple(children(signature))),
            ],
        )
    names = free_names(node)
    resolved = (*names, *declared_classes(cx.world, signature))
    imports = tuple(dict.fromkeys(filter(None, map(imported_part, resolved))))
    call = PythonCall(cx.typed.name, node.span, names, imports, obstacle, demand)
    cx.typed.python_calls[node] = call


def _find_object(cx: Context, node: tree.PythonCode, signature: TFun) -> str:
    """Describe a parameter or result that cannot leave the node, or return ""."""
    places = [*(f"its parameter `{name}`" for name in node.parameters or ()), "its result"]
    for place, type_ in zip(places, (*signature.params, signature.result), strict=True):
        problem = find_unstorable(cx.world, type_)
        if problem or list(free_variables([type_])):
            return f"{place} can hold {problem or 'a value of any type'}"
    return ""
