"""Dependency analysis, which determines the order of type inference within a module.

A declaration depends on the declarations that its body references. Groups of mutually recursive
declarations are found with an iterative version of R. Tarjan's algorithm ("Depth-first search and
linear graph algorithms", SIAM Journal on Computing 1(2), 1972). Functions are monomorphic within
their group, so a local variable that shadows a declaration must not create a dependency.
"""

from collections.abc import Iterable, Sequence
from typing import Any

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.declarations.declarations import pattern_names

Mention = tuple[str, int | None]
"""A referenced name and its argument count, or None if unknown. Method names start with a dot."""


class _Mentions:
    """Collector of the free names in a set of AST nodes.

    The traversal uses an explicit stack, because operator chains can be thousands of nodes deep.
    Each stack entry includes the local names in scope at that node.
    """

    def __init__(self, roots: Sequence[tree.Node]) -> None:
        self.free_names: dict[Mention, tree.Expr] = {}
        self._stack: list[tuple[tree.Node, frozenset[str]]] = [(r, frozenset()) for r in roots]

    def read(self) -> dict[Mention, tree.Expr]:
        stack = self._stack
        while stack:
            node, local = stack.pop()
            rule = _RULES.get(node.__class__)
            if rule is None:
                if below := children(node):
                    stack += [(child, local) for child in below]
            else:
                rule(self, node, local)
        return self.free_names

    def _name(self, node: tree.Name, local: frozenset[str]) -> None:
        self._meant(node, None, local)

    def _field(self, node: tree.Field, local: frozenset[str]) -> None:
        # Outside a call, a field access refers to a method only in the form `Type.method`.
        if isinstance(node.object, tree.Name) and node.object.name not in local:
            self.free_names["." + node.name, None] = node
        self._stack.append((node.object, local))

    def _call(self, node: tree.Call | tree.Pipe, local: frozenset[str]) -> None:
        self._stack.extend((part, local) for part in (*node.args, *node.keywords))
        # All keyword arguments are passed as a single map.
        self._meant(node.callee, len(node.args) + (1 if node.keywords else 0), local)

    def _meant(self, callee: tree.Expr, count: int | None, local: frozenset[str]) -> None:
        if isinstance(callee, tree.Name):
            if callee.name not in local:
                self.free_names[callee.name, count] = callee
        elif isinstance(callee, tree.Field):
            self.free_names["." + callee.name, None] = callee
            self._stack.append((callee.object, local))
        else:
            self._stack.append((callee, local))

    def _block(self, node: tree.Block, local: frozenset[str]) -> None:
        for statement in node.statements:
            if isinstance(statement, tree.FunctionDef):
                local |= {statement.name}
            self._stack.append((statement, local))
            if isinstance(statement, tree.Let):
                local = local.union(pattern_names(statement.pattern))

    def _arm(self, node: tree.Arm, local: frozenset[str]) -> None:
        self._inside(node, local.union(pattern_names(node.pattern)))

    def _for(self, node: tree.For, local: frozenset[str]) -> None:
        self._stack.append((node.iterable, local))
        inner = local.union(node.names, pattern_names(node.pattern) if node.pattern else ())
        self._stack.append((node.body, inner))
        if node.guard is not None:
            self._stack.append((node.guard, inner))

    def _with_params(
        self,
        node: tree.Clause | tree.ActorDef | tree.SupervisorDef | tree.Handler,
        local: frozenset[str],
    ) -> None:
        local = local.union(*(pattern_names(param.pattern) for param in node.params))
        if isinstance(node, tree.Handler):
            local = local.union(*map(pattern_names, node.bound))
        self._inside(node, local)

    def _with_state(self, node: tree.Messages | tree.Terminate, local: frozenset[str]) -> None:
        self._inside(node, local.union(pattern_names(node.state) if node.state else ()))

    def _inside(self, node: tree.Node, local: frozenset[str]) -> None:
        self._stack.extend((child, local) for child in children(node))


_RULES: dict[type, Any] = {
    tree.Name: _Mentions._name,
    tree.Field: _Mentions._field,
    tree.Call: _Mentions._call,
    tree.Pipe: _Mentions._call,
    tree.Block: _Mentions._block,
    tree.Arm: _Mentions._arm,
    tree.For: _Mentions._for,
    tree.Clause: _Mentions._with_params,
    tree.ActorDef: _Mentions._with_params,
    tree.SupervisorDef: _Mentions._with_params,
    tree.Handler: _Mentions._with_params,
    tree.Messages: _Mentions._with_state,
    tree.Terminate: _Mentions._with_state,
}


def mentions(roots: Sequence[tree.Node]) -> dict[Mention, tree.Expr]:
    """Return the free names that occur in `roots`, each with one of its occurrences."""
    return _Mentions(roots).read()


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
