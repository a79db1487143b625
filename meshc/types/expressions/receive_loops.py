"""The warning for a receive loop whose recursive call is not a tail call (W0018).

Each message then adds a stack frame, and resuming the process passes through all of them.

Recursion is a *loop* if the arguments do not bound its depth. A branch on the arguments is a bound
unless all its blocks recurse. A branch on a message is a bound only if the caller changes the
result, as a function does that collects replies.
"""

from collections.abc import Mapping, Sequence

from meshc.records import dataclass
from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks, selectors
from meshc.syntax.tail_calls import final_statements, results_of, tail_callees
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.declarations.call_graph import mentions
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.local_bindings import local_bindings
from meshc.types.environment.refs import LocalRef, Ref, VariantRef
from meshc.types.terms.term import ERROR, UNIT, built_in_name, prune
from meshc.types.terms.term import children as subterms

Body = tree.Clause | tree.ActorDef


def check_receive_loops(cx: Context, functions: Mapping[Ref, Sequence[Body]]) -> None:
    """Report W0018 for mutually recursive functions or actors, of which at least one receives."""
    for function, bodies in functions.items():
        for body in bodies:
            tails = set(tail_callees(body.body))
            for call in _calls(body.body):
                if call.callee in tails or (callee := _callee(cx, call)) not in functions:
                    continue
                uses_result = _has_result(cx, call) and call not in _passed_on(cx, body)
                loops = _loops(cx, functions, uses_result=uses_result)
                if function in loops and callee in loops:
                    _report(cx, call)


def _calls(root: tree.Node) -> list[tree.Call | tree.Pipe]:
    """Return the calls under `root`, without those in nested functions."""
    return [node for node in _own_nodes(root) if isinstance(node, tree.Call | tree.Pipe)]


def _own_nodes(root: tree.Node) -> list[tree.Node]:
    nodes = [root]
    for node in nodes:
        if not isinstance(node, tree.Closure | tree.FunctionDef):
            # The right side of a pipe is not a call of its own.
            nodes += (node.callee, *node.args) if isinstance(node, tree.Pipe) else children(node)
    return nodes


def _callee(cx: Context, call: tree.Call | tree.Pipe) -> Ref | None:
    ref = cx.typed.name_target(call.callee)
    if isinstance(ref, LocalRef):
        return local_ref(ref.name.partition("/")[0], len(call.args))
    return ref


def local_ref(name: str, arity: int) -> LocalRef:
    """Return the key of a local function for `check_receive_loops`."""
    return LocalRef(f"{name}/{arity}")


def _has_result(cx: Context, call: tree.Expr) -> bool:
    """Return whether the caller may use a result other than `()` or `Ok(())`."""
    type_ = prune(cx.types.get(call, ERROR))
    return call not in cx.typed.discarded and UNIT not in map(prune, (type_, *subterms(type_)[:1]))


def _passed_on(cx: Context, body: Body) -> list[tree.Node]:
    """Return the expressions whose value `body` returns unchanged, perhaps as `Ok(value?)`."""
    bindings = local_bindings(body)
    nodes = results_of(body.body)
    for node in nodes:
        if isinstance(node, tree.Try):
            nodes.append(node.operand)
        elif isinstance(node, tree.Call) and built_in_name(cx.types.get(node)) == "Result":
            nodes += node.args if isinstance(cx.refs.get(node.callee), VariantRef) else ()
        elif isinstance(value := bindings.get(node), tree.Node):
            nodes += final_statements(value)
    return nodes


def _loops(cx: Context, functions: Mapping[Ref, Sequence[Body]], *, uses_result: bool) -> set[Ref]:
    """Return the largest subset of `functions` in which each function calls a member."""
    loops = set(functions)
    while True:
        bounded = {
            function
            for function in loops
            for body in functions[function]
            if not _Search(cx, loops, _counters(cx, body, loops), uses_result).recurses(body.body)
        }
        if not bounded:
            return loops
        loops -= bounded


def _counters(cx: Context, body: Body, loops: set[Ref]) -> set[str]:
    """Return the names that can bound recursion: parameters, and those in recursive arguments."""
    passed = [arg for call in _calls(body.body) if _callee(cx, call) in loops for arg in call.args]
    names = {name for name, count in mentions(passed) if count is None}
    return names.union(*(pattern_names(param.pattern) for param in body.params))


@dataclass(slots=True)
class _Search:
    cx: Context
    loops: set[Ref]
    counters: set[str]
    uses_result: bool

    def recurses(self, node: tree.Node | None) -> bool:
        """Return whether `node` calls one of `loops`, for all arguments of its function."""
        match node:
            case None | tree.Closure() | tree.FunctionDef() | tree.For():
                return False
            case tree.Call() | tree.Pipe() if _callee(self.cx, node) in self.loops:
                return True
            case tree.Binary(op="and" | "or") if self._is_bound([node.left]):
                return self.recurses(node.left)
            case tree.Block():
                for statement in node.statements:
                    if self.recurses(statement):
                        return True
                    if self._may_return(statement):
                        break
                return False
            case _ if isinstance(node, tree.Branching):
                decide = all if self._is_bound(_subjects(node)) else any
                blocks = map(self.recurses, branch_blocks(node))
                return any(map(self.recurses, selectors(node))) or decide(blocks)
        return any(map(self.recurses, children(node)))

    def _is_bound(self, subjects: Sequence[tree.Node]) -> bool:
        return self.uses_result or any(name in self.counters for name, _ in mentions(subjects))

    def _may_return(self, statement: tree.Node) -> bool:
        """Return whether `statement` has a `return` that bounds the recursion."""
        return any(
            self._is_bound(_subjects(node))
            and any(isinstance(part, tree.Return) for part in _own_nodes(node))
            for node in _own_nodes(statement)
            if isinstance(node, tree.Branching | tree.Binary)
        )


def _subjects(node: tree.Branching | tree.Binary) -> list[tree.Node]:
    """Return the expressions that choose what runs. The senders choose that for a `receive`."""
    if isinstance(node, tree.Binary):
        return [node.left] if node.op in ("and", "or") else []
    return [] if isinstance(node, tree.Receive) else selectors(node)


def _report(cx: Context, call: tree.Expr) -> None:
    cx.error(
        "W0018",
        "the recursive call of this receive loop is not a tail call",
        call.span,
        label="each message adds a stack frame, and makes the process slower",
        helps=[
            "make the call the last thing that runs: move the code after it before the call, "
            "into the branch that leaves the loop, or into the caller"
        ],
        warning=True,
    )
