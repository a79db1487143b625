"""Tail recursion modulo cons (Friedman and Wise, 1975).

A function that prepends to the result of its own recursive call also becomes a loop:

    fn doubled([]) = []                                 front = []
    fn doubled((x :: rest)) = x * 2 :: doubled(rest)    for x in elements:
                                                            front.append(x * 2)
                                                        return List.adopt(front)

It therefore runs in constant stack space for lists of any length.

`[a, b] ++ f(rest)` becomes a loop too. Infinite recursion of this form exhausts memory instead of
the stack.
"""

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.rewriting import as_python, is_empty_list, is_name, only_item, rewritten
from meshc.lower.stdlib_inliner import as_eager_iterable
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.environment.refs import LibraryRef

_LIST_BUILDERS = ("List.map", "List.filter", "List.filter_map", "List.flat_map", "Range.map")


def is_cons_step(f: Lowerer, node: tree.Binary) -> bool:
    """Return whether an operation prepends an element or a freshly built list to a list.

    Other lists are excluded, because copying them may be slower than `++`.
    """
    if node.op != "<>" or f.type_name(node) != "List":
        return node.op == "::"
    if isinstance(node.left, tree.Call | tree.Pipe):
        ref = f.module.typed.target(node.left.callee)
        return isinstance(ref, LibraryRef) and ref.function.name in _LIST_BUILDERS
    return isinstance(node.left, tree.List | tree.For)


def returns_in_operand(body: tree.Block) -> bool:
    """Return whether an operand contains a `return`, which would discard the pending prefix."""
    left: list[tuple[tree.Node, bool]] = [(body, False)]
    while left:
        node, is_operand = left.pop()
        if is_operand and isinstance(node, tree.Return):
            return True
        if not isinstance(node, tree.Closure | tree.FunctionDef):
            is_operand = is_operand or (isinstance(node, tree.Binary) and node.op in ("::", "<>"))
            left += [(child, is_operand) for child in children(node)]
    return False


def add_front(f: Lowerer, node: tree.Binary, front: str, out: Statements) -> None:
    """Emit code that adds the left operand of a cons step to the accumulator `front`."""
    value = f.value(node.left, out)
    item = value if node.op == "::" else only_item(value)
    change = ("extend", as_eager_iterable(f, value)) if item is None else ("append", item)
    out.append(f.py.change(f.py.name(front), change[0], [change[1]]))


def prepend_collected(f: Lowerer, front: str, body: Statements) -> Statements:
    """Rewrite every `return` in `body` to prepend the accumulator `front` to its value."""
    py = f.py

    def rule(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.FunctionDef | ast.expr):
            return node
        if not isinstance(node, ast.Return) or node.value is None:
            return None
        if isinstance(node.value, ast.Call) and is_name(node.value.func, "panic"):
            return node
        before = py.move_to(node)
        rest, items = node.value, py.name(front)
        if is_empty_list(rest):
            full_list = f.adopt_list(items)
        elif as_python(rest) is not rest:
            full_list = f.adopt_list(py.binary(items, "+", as_python(rest)))
        else:
            full_list = py.operation(f.adopt_list(items), "concat", [rest])
        new_return = py.return_(full_list)
        py.back(before)
        return new_return

    return [rewritten(statement, rule) for statement in body]
