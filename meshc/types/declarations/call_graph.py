"""Dependency analysis, which determines the order of type inference within a module.

A declaration depends on the declarations that its body references. Groups of mutually recursive
declarations are found with an iterative version of R. Tarjan's algorithm ("Depth-first search and
linear graph algorithms", SIAM Journal on Computing 1(2), 1972). Functions are monomorphic within
their group, so a local variable that shadows a declaration must not create a dependency.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.declarations.declarations import pattern_names

Mention = tuple[str, int | None]
"""A referenced name and its argument count, or None if unknown. Method names start with a dot."""

_WithParams = tree.Clause | tree.ActorDef | tree.SupervisorDef | tree.Handler
_WithState = tree.Handler | tree.Messages | tree.Terminate
_Scope = tree.Arm | _WithParams | _WithState


def mentions(roots: Sequence[tree.Node]) -> set[Mention]:
    """Return the free names that occur in `roots`.

    The traversal uses an explicit stack, because operator chains can be thousands of nodes deep.
    Each stack entry includes the local names in scope at that node.
    """
    names: set[Mention] = set()
    stack: list[tuple[tree.Node, frozenset[str]]] = [(root, frozenset()) for root in roots]
    while stack:
        node, local = stack.pop()
        if isinstance(node, tree.Name):
            if node.name not in local:
                names.add((node.name, None))
        elif isinstance(node, tree.Field):
            # Outside a call, a field access refers to a method only in the form `Type.method`.
            if isinstance(node.object, tree.Name) and node.object.name not in local:
                names.add(("." + node.name, None))
            stack.append((node.object, local))
        elif isinstance(node, tree.Call | tree.Pipe):
            stack += [(part, local) for part in (*node.args, *node.keywords)]
            callee = node.callee
            if isinstance(callee, tree.Field):
                names.add(("." + callee.name, None))
            if not isinstance(callee, tree.Name):
                stack.append((callee, local))
            elif callee.name not in local:
                # All keyword arguments are passed as a single map.
                names.add((callee.name, len(node.args) + bool(node.keywords)))
        elif isinstance(node, tree.Block):
            for statement in node.statements:
                if isinstance(statement, tree.FunctionDef):
                    local |= {statement.name}
                stack.append((statement, local))
                if isinstance(statement, tree.Let):
                    local = local.union(pattern_names(statement.pattern))
        elif isinstance(node, tree.For):
            stack.append((node.iterable, local))
            inner = local.union(node.names, pattern_names(node.pattern) if node.pattern else ())
            stack += [(part, inner) for part in (node.body, node.guard) if part is not None]
        else:
            if isinstance(node, _Scope):
                local = local.union(*map(pattern_names, _patterns_of(node)))
            stack += [(child, local) for child in children(node)]
    return names


def _patterns_of(node: _Scope) -> list[tree.Pattern]:
    """Return the patterns whose names are in scope in all children of `node`."""
    if isinstance(node, tree.Arm):
        return [node.pattern]
    patterns = [param.pattern for param in node.params] if isinstance(node, _WithParams) else []
    if isinstance(node, _WithState) and node.state is not None:
        patterns.append(node.state)
    return patterns


class Definitions:
    """Index from names to declaration numbers, with an arity for overloadable declarations."""

    def __init__(self) -> None:
        self._by_name: dict[str, list[tuple[int, int | None]]] = {}

    def add(self, name: str, at: int, arity: int | None = None) -> None:
        self._by_name.setdefault(name, []).append((at, arity))

    def referenced_numbers(self, names: Iterable[Mention]) -> set[int]:
        """Return the numbers of the declarations that `names` refer to.

        A call refers to the overload with the matching arity, or to all overloads if none matches.
        """
        numbers: set[int] = set()
        for name, count in names:
            named = self._by_name.get(name, ())
            fitting = [at for at, arity in named if arity is None or arity == count]
            numbers.update(fitting or (at for at, _ in named))
        return numbers


def strongly_connected_components(
    graph: Sequence[Sequence[int]], first: Iterable[int] = ()
) -> list[list[int]]:
    """Return the strongly connected components of a graph, dependencies first.

    `graph` lists the successors of each node. The members of a component are in ascending order.
    The nodes in `first` come as early as their dependencies allow.
    """
    order = [0] * len(graph)
    lowest = [0] * len(graph)
    done = [False] * len(graph)
    stack: list[int] = []
    components: list[list[int]] = []
    time = 0
    for root in (*first, *range(len(graph))):
        if order[root]:
            continue
        time += 1
        order[root] = lowest[root] = time
        stack.append(root)
        work = [(root, iter(graph[root]))]
        while work:
            node, successors = work[-1]
            for other in successors:
                if not order[other]:
                    time += 1
                    order[other] = lowest[other] = time
                    stack.append(other)
                    work.append((other, iter(graph[other])))
                    break
                if not done[other]:
                    lowest[node] = min(lowest[node], order[other])
            else:
                work.pop()
                if work:
                    above = work[-1][0]
                    lowest[above] = min(lowest[above], lowest[node])
                if lowest[node] == order[node]:
                    group: list[int] = []
                    while not group or group[-1] != node:
                        group.append(stack.pop())
                        done[group[-1]] = True
                    components.append(sorted(group))
    return components
