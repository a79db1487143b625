"""Detection of pattern variables that were meant as comparisons or types (E0010, W0017).

    let ref = Process.monitor(worker)
    receive do
      (:down, ref, _, _) -> ()        # matches the exit of every process
    end

The checks apply where a pattern selects code: in an arm, and in one of several clauses. A
parameter such as `n :: int` is a list pattern, and is checked in every clause.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.solver import Context
from meshc.types.declarations.annotations import find_type
from meshc.types.declarations.call_graph import mentions
from meshc.types.declarations.declarations import names_variant, pattern_names
from meshc.types.environment.declarations import GlobalInfo
from meshc.types.environment.scopes import Env
from meshc.types.expressions.patterns import guard_help, report_unknown_variant
from meshc.types.terms.term import ERROR, TFun, Type, all_subterms, monotype, prune
lazy from meshc.diagnostics.other_language_names import help_for_name, help_for_type

_FOREIGN_LITERALS: Final = ("null", "undefined")
_LOWERCASE_TYPES: Final = ("int", "float", "string", "bool")


def check_arm_variables(cx: Context, outer: Env, arm: tree.Arm) -> None:
    """Check the variables of an arm whose pattern is typed. `outer` is the scope around the arm."""
    for variable in _variables(cx, arm.pattern):
        _check_variable(cx, outer, variable, arm)


def check_clause_variables(cx: Context, outer: Env, clauses: Sequence[tree.Clause]) -> None:
    """Check the variables of the typed clauses of a function or closure."""
    for clause in clauses:
        for param in clause.params:
            if isinstance(param.pattern, tree.PCons) and param.annotation is None:
                _check_rest(cx, outer, param.pattern.tail, clause)
    if len(clauses) == 1:
        return
    variables = [
        (variable, clause)
        for clause in clauses
        for param in clause.params
        for variable in _variables(cx, param.pattern)
    ]
    names = [variable.name for variable, _ in variables]
    for variable, clause in variables:
        # Clauses often repeat the name of a parameter that only some of them read.
        if variable.name[0].isupper() or names.count(variable.name) == 1:
            _check_variable(cx, outer, variable, clause)


def _check_rest(cx: Context, outer: Env, rest: tree.Pattern, clause: tree.Clause) -> None:
    """Report the rest of a list in a parameter if it is meant as a type: `int` or `[Int]`."""
    match rest:
        case tree.PList(_, [tree.PName(_, name) as item]) if item not in cx.refs:
            if not name[0].isupper():
                return
            advice = f"the type of a list is written `List<{name}>`"
        case tree.PName(_, name) if name in outer.frame.type_params or find_type(cx, (name,)):
            advice = f"put a lowercase type in parentheses: `({name})`"
        case tree.PName(_, name) if name in _LOWERCASE_TYPES:
            advice = f"the type is called `{name.capitalize()}`"
        case tree.PName(_, name) if helps := help_for_type(name):
            (advice,) = helps
        case _:
            return
    readers = [clause.body] if clause.guard is None else [clause.guard, clause.body]
    if all(read != name for read, _ in mentions(readers)):
        cx.error(
            "W0017",
            f"`{name}` is a new variable, not a type",
            rest.span,
            label="after `::`, this matches the rest of a list",
            helps=[advice],
            warning=True,
        )


def _variables(cx: Context, pattern: tree.Pattern) -> Iterator[tree.PName]:
    for part in descendants(pattern):
        if isinstance(part, tree.PName) and part not in cx.refs:
            yield part


def _check_variable(
    cx: Context, outer: Env, variable: tree.PName, branch: tree.Arm | tree.Clause
) -> None:
    name = variable.name
    matched = cx.types.get(variable, ERROR)
    if name[0].isupper():
        # After an earlier error, the name may be a variant of the intended type.
        if not names_variant(cx, name) and ERROR not in all_subterms([matched]):
            report_unknown_variant(cx, variable, name, None)
        return
    if _hides_comparable(cx, outer, name, matched):
        message = f"`{name}` is a new variable, and is not compared with the outer `{name}`"
        helps = [guard_help(name), "to ignore the value, write `_`"]
    elif name in _FOREIGN_LITERALS:
        message = f"`{name}` is a new variable, not a literal"
        helps = help_for_name(name)
    else:
        return
    if any(reported.span == variable.span for reported in cx.diagnostics):
        return
    readers = [branch.body] if branch.guard is None else [branch.guard, branch.body]
    if all(read != name for read, _ in mentions(readers)):
        label = "this matches any value, and is never read"
    elif outer.lookup(name) is not None and _is_outer_unread(cx, name, branch):
        label = f"this matches any value, and the outer `{name}` is never read"
        helps = [guard_help(name), f"if the outer variable is not needed, call it `_{name}`"]
    else:
        return
    if not _repeats_outer_arm(cx, branch):
        cx.error("W0017", message, variable.span, label=label, helps=helps, warning=True)


def _enclosing(cx: Context, node: tree.Node) -> Iterator[tree.Node]:
    """Yield the nodes around `node`, starting with the outermost."""
    at: tree.Node | None = cx.scope.tree
    while at is not None and at is not node:
        yield at
        at = next((c for c in children(at) if c.span.start <= node.span.start < c.span.end), None)


def _is_outer_unread(cx: Context, name: str, branch: tree.Arm | tree.Clause) -> bool:
    """Return whether nothing reads the parameter or the `let` that `branch` hides."""
    readers: list[tree.Node] | None = None
    for node in _enclosing(cx, branch):
        if isinstance(node, tree.Clause | tree.ActorDef | tree.Handler):
            if any(name in pattern_names(param.pattern) for param in node.params):
                readers = children(node)
        elif isinstance(node, tree.Block):
            for at, let in enumerate(node.statements):
                is_earlier = let.span.end <= branch.span.start
                if is_earlier and isinstance(let, tree.Let) and name in pattern_names(let.pattern):
                    readers = [tree.Block(node.span, node.statements[at + 1 :])]
    return readers is not None and all(read != name for read, _ in mentions(readers))


def _repeats_outer_arm(cx: Context, branch: tree.Arm | tree.Clause) -> bool:
    """Return whether an arm for an `Err` is inside an arm with the same pattern."""
    text = cx.source.text
    outer = (node.pattern for node in _enclosing(cx, branch) if isinstance(node, tree.Arm))
    return (
        isinstance(branch, tree.Arm)
        and text.startswith("Err(", branch.span.start)
        and any(text[slice(*other.span)] == text[slice(*branch.pattern.span)] for other in outer)
    )


def _hides_comparable(cx: Context, outer: Env, name: str, matched: Type) -> bool:
    """Return whether `name` hides a variable that could equal a value of the type `matched`."""
    if name.startswith("_"):
        return False
    hidden = outer.lookup(name)
    if hidden is None:
        # The type of a top-level `let` may not be inferred yet.
        return isinstance(cx.values.get(name), GlobalInfo)
    type_ = prune(monotype(hidden))
    return not isinstance(type_, TFun) and fits(type_, matched, converts=True)
