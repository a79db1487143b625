"""Lowering of `receive` to inline mailbox operations. See docs/internals/generated-code.md."""

from __future__ import annotations

import ast
from collections.abc import Sequence

from meshc.lower.core import Destination, Local, Lowerer, Statements, into_rule
from meshc.lower.matching.arm_dispatch import run_chosen
from meshc.lower.matching.decision_tree import Arm, Choice, Row, Tree
from meshc.lower.matching.patterns import match
from meshc.lower.matching.sequential import bind_all, select
from meshc.lower.matching.strategy import build_decision_tree, expand_arm
from meshc.syntax import tree


@into_rule(tree.Receive)
def receive(f: Lowerer, node: tree.Receive, dest: Destination, out: Statements) -> None:
    first = node.arms[0] if node.arms else None
    name = first.pattern.name if first and isinstance(first.pattern, tree.PName) else ""
    # Use the source name if possible, so that debuggers show it.
    message = f.temporary(name if len(node.arms) == 1 and name[:1].islower() else "message")
    f.module.receives.append((*f.module.lines(node.span), message))
    subject = f.py.name(message)
    if first and first.guard is None and node.timeout is None:
        whole = match(f, first.pattern, subject, open_=True)
        if not whole.conditions:
            _take_any(f, message, out)
            saved = f.env
            f.env = dict(saved)
            bind_all(f, whole, out)
            f.block(first.body, dest, out)
            f.env = saved
            return
    _select(f, node, message, dest, out)


def take(
    f: Lowerer,
    arms: Sequence[tree.Arm],
    message: str,
    dest: Destination,
    out: Statements,
    otherwise: Statements,
) -> None:
    """Emit code that runs the first arm matching the local `message`.

    If no arm matches, the code runs `otherwise`, which must exit the function.
    """
    if not arms:
        out += otherwise
        return
    own = [Arm(a.guard, a.body) for a in arms]
    decision = build_decision_tree(f, [[a.pattern] for a in arms], own, is_open=True)
    if decision is not None:
        choice = _Handling(f, f.py.name(message), own, decision.tree, otherwise)
        if not choice.is_deep():
            choice.run(dest, out)
            return
    arm = f.temporary("arm")
    tests, bodies = _tests(f, arms, message, arm, dest)
    # This loop never repeats. It exists only so that a matching arm can `break`.
    out.append(f.py.forever([*tests, *otherwise]))
    out.extend(run_chosen(f, arm, bodies, []))


def _me(f: Lowerer, name: str) -> ast.expr:
    return f.py.attribute(f.py.name("me"), name)


def _yield_turn(f: Lowerer) -> ast.stmt:
    return f.py.expression(f.py.yield_(f.py.call(_me(f, "yield_turn"), [])))


def _waiting(f: Lowerer) -> ast.stmt:
    return f.py.assign_attribute(f.py.name("me"), "waiting", f.py.constant(True))


def _charge_budget(f: Lowerer) -> ast.stmt:
    """Charge one message to the process's budget, or yield to the scheduler if it is exhausted."""
    py = f.py
    spend = ast.AugAssign(
        ast.Attribute(py.name("me"), "budget", ast.Store(), **py.place),
        ast.Sub(),
        py.constant(1),
        **py.place,
    )
    return py.if_(_me(f, "budget"), [spend], [_yield_turn(f)])


def _take_any(f: Lowerer, message: str, out: Statements) -> None:
    """Emit code that takes the oldest message unconditionally, waiting if the mailbox is empty."""
    py = f.py
    queued: Statements = [
        _charge_budget(f),
        py.assign(message, py.method(_me(f, "mailbox"), "popleft", [])),
    ]
    wait: Statements = [_waiting(f), py.assign(message, py.yield_())]
    out.append(py.if_(_me(f, "mailbox"), queued, wait))


def _select(
    f: Lowerer,
    node: tree.Receive,
    message: str,
    dest: Destination,
    out: Statements,
) -> None:
    """Emit a selective receive.

    The code scans the mailbox from the oldest message and waits for new messages until one matches.
    It then puts the skipped messages back.
    """
    py = f.py
    passed, queued, arm = f.temporary("passed"), f.temporary("queued"), f.temporary("arm")
    wait: Statements = [py.assign(message, py.yield_()), py.assign(queued, py.constant(False))]
    if node.timeout is not None:
        timeout = f.saved(f.value(node.timeout, out), out, "timeout")
        wait.insert(0, py.expression(py.call(_me(f, "start_timer"), [timeout])))
        expired = py.compare(
            py.name(message), "is", py.name(f.runtime("meshrt.process", "TIMEOUT"))
        )
        wait.append(py.if_(expired, [py.assign(arm, py.constant(0)), py.break_()]))
    take: Statements = [
        py.assign(message, py.method(_me(f, "mailbox"), "popleft", [])),
        py.assign(queued, py.constant(True)),
    ]
    tests, bodies = _tests(f, node.arms, message, arm, dest)
    none = py.constant(None)
    first = py.assign(passed, py.call(_me(f, "skip"), [py.name(message)]))
    another = py.change(py.name(passed), "append", [py.name(message)])
    out.append(py.assign(passed, none))
    loop: Statements = [
        py.if_(_me(f, "mailbox"), take, [_waiting(f), *wait]),
        *tests,
        py.if_(py.compare(py.name(passed), "is", none), [first], [another]),
    ]
    out.append(py.forever(loop))
    if node.timeout is not None:
        out.append(py.expression(py.call(_me(f, "stop_timer"), [])))
    restore_skipped = py.expression(py.call(_me(f, "restore_skipped"), [py.name(passed)]))
    out.append(py.if_(py.compare(py.name(passed), "is not", none), [restore_skipped]))
    out.append(py.if_(py.name(queued), [_charge_budget(f)]))
    after: Statements = []
    if node.after_body is not None:
        after = f.block_statements(node.after_body, dest) or [py.pass_()]
    if len(bodies) == 1 and node.after_body is None:
        out.extend(bodies[0])
    else:
        out.extend(run_chosen(f, arm, bodies, after))


class _MessageTree(Tree):
    """A decision tree emitter for the patterns of a `receive`."""

    is_open = True

    def guard_value(self, guard: tree.Expr, out: Statements) -> ast.expr:
        """Lower a guard. A panic counts as false, since the message may have another type."""
        py = self.f.py
        inner: Statements = []
        test = self.f.value(guard, inner)
        holds = self.f.temporary("holds")
        attempt = py.assign(holds, test)
        out += [*inner, py.guarded(attempt, py.assign(holds, py.constant(False)))]
        return py.name(holds)


class _Selection(_MessageTree):
    """An emitter whose leaves bind variables, store the arm number in `arm` and exit the loop."""

    arm = ""

    def chosen(self, row: Row, env: dict[str, Local], out: Statements) -> None:
        out += [
            self.f.py.assign(self.arm, self.f.py.constant(row.number)),
            self.f.py.break_(),
        ]


class _Handling(_MessageTree, Choice):
    """An emitter whose leaves run the chosen arm directly."""


def _tests(
    f: Lowerer, patterns: Sequence[tree.Arm], message: str, arm: str, dest: Destination
) -> tuple[Statements, list[Statements]]:
    """Return the pattern tests for a message and the bodies of the arms.

    On a match, the tests store the arm number in `arm` and exit the loop. Otherwise they fall
    through.
    """
    subject = f.py.name(message)
    arms = [Arm(a.guard, a.body) for a in patterns]
    decision = build_decision_tree(f, [[a.pattern] for a in patterns], arms, is_open=True)
    if decision is not None:
        selection = _Selection(f, subject, arms, decision.tree, [])
        if not selection.is_deep():
            selection.arm = arm
            reached = [row for row in selection.rows if row.uses]
            for number, row in enumerate(reached, 1):
                row.number = number
                selection.claim_locals(row)
            tests = selection.emit(decision.tree)
            return tests, [_body(f, row.env, row.arm.body, dest) for row in reached]
    choices = [
        branch
        for a, arm in zip(patterns, arms, strict=True)
        for branch in expand_arm(f, [a.pattern], subject, arm, is_open=True)
    ]
    tests = select(f, choices, arm, [f.py.break_()], failing_is_false=True)
    bodies: list[Statements] = []
    for choice in choices:
        saved = f.env
        f.env = dict(saved)
        bound: Statements = []
        bind_all(f, choice.match, bound)
        bodies.append([*bound, *_body(f, {}, choice.body, dest)])
        f.env = saved
    return tests, bodies


def _body(f: Lowerer, env: dict[str, Local], body: tree.Block, dest: Destination) -> Statements:
    saved = f.env
    f.env = {**saved, **env}
    out = f.block_statements(body, dest)
    f.env = saved
    return out
