"""Versioning of public numeric loops.

Any code can call a public function, so range analysis must expect any Int, and each iteration of
a loop then checks signs and overflow. Most arguments are small natural numbers. A public loop over
numbers therefore tests its arguments once, and runs a version that has been analysed for those:

    def digit_sum(n, total):
        if 0 <= n <= 2147483647 and 0 <= total <= 2147483647:
            while True:
                …
                total += n % 10
        else:
            while True:
                …
                total = wrap(total + remainder(n, 10))
"""

import ast

from meshc.lower.core import ModuleContext
from meshc.lower.expressions.functions import function
from meshc.lower.pyast.walking import walk
from meshc.ranges.analysis import SMALL, ranges
from meshc.syntax import tree
from meshc.syntax.tail_calls import tail_callees
from meshc.syntax.walk import descendants
from meshc.types.environment.refs import FunctionRef
from meshc.types.terms.term import BOOL, FLOAT, INT, TFun, prune
from meshc.types.typed import Function

_NUMBERS = (INT, FLOAT, BOOL)

# These nodes register code with the module, so they can be lowered only once.
_UNIQUE = (tree.Closure, tree.FunctionDef, tree.PythonCode)


def add_small_versions(module: ModuleContext, lowered: dict[Function, ast.FunctionDef]) -> None:
    """Add a version for small arguments to each numeric loop among the `lowered` functions."""
    loops = {each: places for each in lowered if (places := _int_parameters(module, each))}
    if not (loops and module.is_enabled("ranges")):
        return
    py, general = module.python, module.ranges
    assumed = {(each.name, each.arity): places for each, places in loops.items()}
    module.ranges = ranges(module.typed, module.confined, assumed)
    for definition, places in loops.items():
        node, small = lowered[definition], function(module, definition)
        if len(walk(small)) < len(walk(node)):
            before = py.move_to(node)
            low, high = map(py.constant, SMALL)
            names = [py.name(node.args.args[place].arg) for place in places]
            tests = [ast.Compare(low, [ast.LtE(), ast.LtE()], [n, high], **py.place) for n in names]
            node.body = [py.if_(py.all_of([*tests]), small.body, node.body)]
            py.back(before)
    module.ranges = general


def _int_parameters(module: ModuleContext, definition: Function) -> list[int]:
    """Return the positions of the Int parameters if a function is a public numeric loop."""
    typed, type_ = module.typed, prune(definition.scheme.type)
    ref = FunctionRef(typed.name, definition.name, definition.arity)
    if not (definition.public and isinstance(type_, TFun)) or definition.kind:
        return []
    if module.in_cycle(ref) or ref.unit in module.effects.suspending:
        return []
    clauses = [each.clause for each in definition.clauses]
    if not any(ref in map(typed.name_target, tail_callees(clause.body)) for clause in clauses):
        return []
    # The two versions share the names of their variables, which the later passes expect to have
    # one type each. Those passes ignore numbers.
    nodes = [node for clause in clauses for node in descendants(clause)]
    callees = {node.callee for node in nodes if isinstance(node, tree.Call | tree.Pipe)}
    types = [typed.types[node] for node in nodes if node in typed.types and node not in callees]
    if any(isinstance(node, _UNIQUE) for node in nodes) or not all(
        prune(each) in _NUMBERS for each in (*types, *type_.params, type_.result)
    ):
        return []
    return [place for place, parameter in enumerate(type_.params) if prune(parameter) == INT]
