"""Sequential pattern matching, the fallback when a decision tree would be too large.

Matching takes two steps: find the number of the branch, then run its body. `receive` uses the same
steps. The variables in a guard are aliases for parts of the subject.
"""

import ast
from collections.abc import Sequence

from meshc.lower.core import Destination, Local, Lowerer, Statements
from meshc.lower.matching.arm_dispatch import run_chosen
from meshc.lower.matching.patterns import Match, match
from meshc.records import dataclass
from meshc.syntax import tree


@dataclass(slots=True)
class Branch:
    match: Match
    guard: tree.Expr | None
    body: tree.Block


def branches(
    f: Lowerer,
    choices: Sequence[Branch],
    dest: Destination,
    out: Statements,
    failure: Statements,
) -> None:
    """Emit code that runs the first matching branch, or `failure` if no branch matches."""
    py = f.py
    arm = f.temporary("arm")
    out.append(py.assign(arm, py.constant(0)))
    # A loop that runs once: `break` is the jump to the chosen branch.
    out.append(py.forever([*select(f, choices, arm, [py.break_()]), py.break_()]))
    bodies = [branch_body(f, choice, dest) for choice in choices]
    out.extend(run_chosen(f, arm, bodies, failure or [py.pass_()]))


def _guard(f: Lowerer, choice: Branch, out: Statements) -> ast.expr:
    assert choice.guard is not None
    with f.scope({name: Local(value) for name, value in choice.match.bindings}):
        return f.guard(choice.guard, out)


def branch_body(f: Lowerer, choice: Branch, dest: Destination) -> Statements:
    """Return statements that bind the variables of a branch and run its body."""
    out: Statements = []
    with f.scope():
        bind_all(f, choice.match, out)
        f.block(choice.body, dest, out)
    return out


def destructure(f: Lowerer, pattern: tree.Pattern, value: ast.expr, out: Statements) -> None:
    """Destructure `value`, which must be a name or constant, and panic if it does not match."""
    pattern_match = match(f, pattern, value, open_=False)
    if pattern_match.conditions:
        text = f.py.constant("non-exhaustive match")
        panic = f.py.call(f.runtime("meshrt.values", "Panic"), [text])
        out.append(
            f.py.if_(f.py.negate(f.py.all_of(pattern_match.conditions)), [f.py.raise_(panic)])
        )
    bind_all(f, pattern_match, out)


def bind_all(f: Lowerer, match: Match, out: Statements) -> None:
    """Bind the variables of a pattern, reusing existing locals where possible."""
    for name, value in match.bindings:
        if isinstance(value, ast.Name):
            f.env[name] = Local(value)
        else:
            f.bind(name, value, out)


def select(
    f: Lowerer,
    choices: Sequence[Branch],
    arm: str,
    chosen: Statements,
    *,
    failing_is_false: bool = False,
) -> Statements:
    """Return statements that try the branches in order.

    At the first match, they store its one-based number in `arm` and run `chosen`, which must exit
    the enclosing loop. If `failing_is_false` is true, a guard that panics counts as false, because
    a message may not have the type that the guard expects.
    """
    py = f.py
    out: Statements = []
    for number, choice in enumerate(choices, 1):
        then: Statements = [py.assign(arm, py.constant(number)), *chosen]
        conditions = list(choice.match.conditions)
        if choice.guard is not None:
            inner: Statements = []
            test = _guard(f, choice, inner)
            if failing_is_false:
                holds = f.temporary("holds")
                inner.append(py.assign_or_false(holds, test))
                test = py.name(holds)
            if inner:
                then = [*inner, py.if_(test, then)]
            else:
                conditions.append(test)
        if conditions:
            out.append(py.if_(py.all_of(conditions), then))
        else:
            out.extend(then)
            if choice.guard is None:
                break
    return out
