"""A function that puts something before what it gives itself is a loop too (tail recursion modulo
cons: Friedman and Wise, 1975):

    fn doubled([]) = []                                 front = []
    fn doubled((x :: rest)) = x * 2 :: doubled(rest)    for x in elements:
                                                            front.append(x * 2)
                                                        return List.adopt(front)

So it takes no stack, however long the list is.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.rewriting import as_python, is_empty_list, is_name, only_item, rewritten
from meshc.lower.stdlib_inliner import gone_through_whole
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.environment.refs import LibraryRef, MethodRef

_MAKING = ("List.map", "List.filter", "List.filter_map", "List.flat_map", "Range.map")


def is_cons_step(f: Lowerer, node: tree.Binary) -> bool:
    """Whether an operation puts an element before a list, or a list that has just been made: to
    copy any other may take longer than `++` does."""
    if node.op != "<>" or f.type_name(node) != "List":
        return node.op == "::"
    if isinstance(node.left, tree.Call):
        ref = f.ref(node.left.callee)
        ref = ref.target if isinstance(ref, MethodRef) else ref
        return isinstance(ref, LibraryRef) and ref.function.name in _MAKING
    return isinstance(node.left, tree.List | tree.For)


def is_abandoned(body: tree.Block) -> bool:
    """Whether a `return` stands in an operand, so that what was to be put before the result may be
    dropped."""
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
    """Add the left operand of such an operation to what has been collected."""
    value = f.value(node.left, out)
    item = value if node.op == "::" else only_item(value)
    change = ("extend", gone_through_whole(f, value)) if item is None else ("append", item)
    out.append(f.py.change(f.py.name(front), change[0], [change[1]]))


def prepend_collected(f: Lowerer, front: str, body: Statements) -> Statements:
    """The statements of such a function, with what has been collected before whatever they
    return."""
    py = f.py

    def rule(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.FunctionDef | ast.expr):
            return node
        if not isinstance(node, ast.Return) or node.value is None:
            return None
        if isinstance(node.value, ast.Call) and is_name(node.value.func, "panic"):
            return node
        before = py.beside(node)
        rest, items = node.value, py.name(front)
        if is_empty_list(rest):
            whole = f.adopted(items)
        elif as_python(rest) is not rest:
            whole = f.adopted(py.binary(items, "+", as_python(rest)))
        else:
            whole = py.operation(f.adopted(items), "concat", [rest])
        made = py.return_(whole)
        py.back(before)
        return made

    return [rewritten(statement, rule) for statement in body]
