"""Release of the variables that have gone out of scope in a waiting process.

A Python local keeps its value until the function returns, and an actor's function may never return.
An idle actor would thus keep its last message and all that it computed from it, and an actor that
has become another one would keep its arguments:

    me.waiting = True                       steps = editor(me, parse(text))
    message = text = None                   text = None
    message = yield                         return (yield from steps)

A variable that is still in scope keeps its value, even if nothing reads it again. Crash reports and
debuggers show it, and it may own a resource such as a temporary directory.
"""

import ast
from collections.abc import Sequence, Set

from meshc.lower.core import ModuleContext, Statements
from meshc.lower.pyast.facts import ActorTailCall, MailboxScan
from meshc.lower.pyast.liveness import live_before
from meshc.lower.pyast.rewriting import all_rewritten, replace, rewritten, stored_names
from meshc.lower.pyast.walking import parts_of, walk


def release_stale_variables(module: ModuleContext, body: Statements) -> None:
    """Rewrite the functions of a module in place. No optimization pass may follow."""
    if not (module.receives or module.actors):
        return
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    merged = {cycle.name: cycle.members.values() for cycle in module.cycles}
    for function in (node for statement in body for node in walk(statement)):
        if isinstance(function, ast.FunctionDef) and "me" in _parameters(function):
            nodes = _own_nodes(function)
            if any(isinstance(node, ActorTailCall) or _is_wait(node) for node in nodes):
                names = merged.get(function.name, ())
                members = [functions[name] for name in names]
                function.body = _Releaser(module, function, members).block(function.body)


class _Releaser:
    """The rewriter of one function. `members` are the actors that were merged into it, if any."""

    def __init__(
        self, module: ModuleContext, function: ast.FunctionDef, members: Sequence[ast.FunctionDef]
    ) -> None:
        self._f = module.reopen_function(function)
        self._function, self._members = function, members
        nodes = _own_nodes(function)
        variables = _parameters(function) | _data_variables(nodes)
        self._holders = variables.difference({"me"}, *map(_shared_names, nodes))
        # A variable that seems to be read before its assignment may carry a value to a later
        # iteration. Those of a `receive` only seem so because it runs the arm after its scan.
        scans = (stored_names(node) for node in nodes if isinstance(node, MailboxScan))
        live = live_before(all_rewritten(function.body, _without_scope))
        self._carried = set(live).difference(_parameters(function), _temporaries(nodes), *scans)

    def block(
        self, body: Statements, in_scope: Set[str] = frozenset(), in_loops: Set[str] = frozenset()
    ) -> Statements:
        """Rewrite a block, given the variables that earlier code and the enclosing loops assign."""
        py = self._f.py
        out: Statements = []
        for node in body:
            before = py.move_to(node)
            assigned = stored_names(rewritten(node, _without_scope))
            match node:
                case ast.If() | ast.For() | ast.While():
                    header = (part for part in parts_of(node) if isinstance(part, ast.expr))
                    scope = set(in_scope).union(*map(stored_names, header))
                    loops = in_loops if isinstance(node, ast.If) else in_loops | assigned
                    inner = self.block(node.body, scope, loops)
                    rest = scope if isinstance(node, ast.If) else scope | assigned
                    out.append(
                        replace(node, body=inner, orelse=self.block(node.orelse, rest, loops))
                    )
                case ActorTailCall(ast.YieldFrom(call) as delegation) if self._holders:
                    steps = self._f.temporary("steps")
                    out += [py.assign(steps, call), *self._release(self._holders)]
                    out.append(py.return_(replace(delegation, value=py.name(steps))))
                case _ if _is_wait(node):
                    stale = in_loops - in_scope - self._carried - self._parameters_at(node)
                    out += [node, *self._release(stale)]
                case _:
                    out.append(node)
            py.back(before)
            in_scope = in_scope | assigned
        return out

    def _parameters_at(self, node: ast.stmt) -> set[str]:
        """Return the parameters, except those that only the other merged actors have."""
        earlier = [member for member in self._members if _position(member) <= _position(node)]
        own = _parameters(max(earlier, key=_position, default=self._function))
        return own | _parameters(self._function).difference(*map(_parameters, self._members))

    def _release(self, names: Set[str]) -> Statements:
        py = self._f.py
        targets: list[ast.expr] = [
            ast.Name(name, ast.Store(), **py.place) for name in sorted(names & self._holders)
        ]
        return [ast.Assign(targets, py.constant(None), **py.place)] if targets else []


def _is_wait(node: ast.AST) -> bool:
    match node:
        case ast.Assign([ast.Attribute(ast.Name("me"), "waiting")]):
            return True
    return False


def _position(node: ast.stmt) -> tuple[int, int]:
    return node.lineno, node.col_offset


def _parameters(function: ast.FunctionDef | ast.Lambda) -> set[str]:
    return {arg.arg for arg in (*function.args.args, *function.args.kwonlyargs)}


def _own_nodes(function: ast.FunctionDef) -> list[ast.AST]:
    """Return the nodes of a function's body, without the parts of its nested functions."""
    nodes: list[ast.AST] = [*function.body]
    for node in nodes:
        if not isinstance(node, ast.FunctionDef | ast.Lambda):
            nodes += parts_of(node)
    return nodes


def _data_variables(nodes: Sequence[ast.AST]) -> set[str]:
    """Return the variables to which `nodes` assign more than constants and classes."""
    names: set[str] = set()
    for node in nodes:
        match node:
            case ast.Assign(_, ast.Constant() | ast.Attribute(_, "__class__")):
                pass
            case ast.Assign([target]) | ast.AugAssign(target) | ast.For(target):
                names |= stored_names(target)
            case ast.NamedExpr(ast.Name(name)):
                names.add(name)
            case ast.FunctionDef(name):
                names.add(name)
    return names


def _temporaries(nodes: Sequence[ast.AST]) -> set[str]:
    """Return the variables that only `:=` assigns. Without an initial value, they carry none."""
    targets = {node.target for node in nodes if isinstance(node, ast.NamedExpr)}
    others = (node for node in nodes if isinstance(node, ast.Name) and node not in targets)
    stored = {name.id for name in others if isinstance(name.ctx, ast.Store)}
    return {target.id for target in targets} - stored


def _free_names(node: ast.AST) -> set[str]:
    """Return the variables of the enclosing scope that `node` reads, now or later."""
    match node:
        case ast.Name(name):
            return {name}
        case ast.FunctionDef() | ast.Lambda():
            return _shared_names(node) | _free_names(node.args)
    names = set[str]().union(*map(_free_names, parts_of(node)))
    if isinstance(node, ast.ListComp):
        targets = (stored_names(loop.target) for loop in node.generators)
        return names.difference(*targets) | _free_names(node.generators[0].iter)
    return names


def _shared_names(node: ast.AST) -> set[str]:
    """Return the variables that a closure shares, as opposed to those that it copies."""
    if isinstance(node, ast.Lambda):
        return _free_names(node.body) - _parameters(node)
    if isinstance(node, ast.FunctionDef):
        own = _parameters(node) | _data_variables(_own_nodes(node))
        return set[str]().union(*map(_free_names, node.body)) - own
    return set()


def _without_scope(node: ast.AST) -> ast.AST | None:
    """Reduce a nested scope to its reads, because its own variables may repeat outer names."""
    if not isinstance(node, ast.FunctionDef | ast.Lambda | ast.ListComp):
        return None
    reads = ast.Tuple([ast.Name(name, ast.Load()) for name in _free_names(node)], ast.Load())
    if isinstance(node, ast.FunctionDef):
        return ast.Assign([ast.Name(node.name, ast.Store())], reads)
    return reads
