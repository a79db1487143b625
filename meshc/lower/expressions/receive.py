"""Lowering of `receive` to inline mailbox operations.

If the first arm is irrefutable and has no guard, and there is no `after` arm, the code is:

    if me.mailbox:
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()
        msg = me.mailbox.popleft()
    else:
        me.waiting = True
        msg = None  # only in a loop
        msg = yield

Every other `receive` is *selective*. This one has a timeout:

    passed = None
    while True:
        if me.mailbox:
            msg = me.mailbox.popleft()
            queued = True
        else:
            me.waiting = True
            me.start_timer(ms)  # only with `after`; ms is evaluated once, on entry
            msg = yield
            queued = False
            if msg is TIMEOUT:
                arm = 0
                break
        if <pattern and guard of arm 1>:
            arm = 1
            break
        if passed is None:
            passed = me.skip(msg)
        else:
            passed.append(msg)
    me.stop_timer()  # only with `after`
    if passed is not None:
        me.restore_skipped(passed)  # in front of newer messages
    if queued:
        if me.budget:
            me.budget -= 1
        else:
            yield me.yield_turn()

The contract with `meshrt.process.core.process` is:

* `waiting` means that the next message becomes the value of the next `yield`. Only the calls shown
  here may appear between that assignment and the `yield`.
* `start_timer` may be called at each wait of one `receive`, and only the first call counts.
* An exit signal is thrown into the generator at its `yield` as `ExitSignal`, a `BaseException`.
  Generated code never catches it.
* If the guards apply only operators on scalars to literals and to the variables of their patterns,
  `skip` and `restore_skipped` also get a *site*, a module-level object that identifies the
  `receive` (`meshrt.process.core.indexed_mailbox`).

A system message has the class `SystemMessage` while it is in a mailbox. If the program uses
monitors or traps exits, a `receive` that binds the message or has a tuple pattern tests for this
class. The irrefutable form then calls `me.receive_past`, or becomes selective if it has further
arms. The selective form matches the message's `content` (`meshc.lower.matching.system_messages`).
In other programs, only a `receive` with a pattern for a system message has the test.

The message of a typed monitor is the content of a `SystemMessage` too, so that `Process.demonitor`
can find it and a full mailbox accepts it. In a program with such monitors, every selective
`receive` has the test.
"""

import ast

from meshc.lower.constants import module_constant
from meshc.lower.core import Destination, Local, Lowerer, Statements
from meshc.lower.matching.arm_dispatch import run_chosen
from meshc.lower.matching.decision_tree import Arm, Choice, Row, Tree
from meshc.lower.matching.patterns import match
from meshc.lower.matching.sequential import Branch, branch_body, select
from meshc.lower.matching.strategy import build_decision_tree, expand_arm
from meshc.lower.matching.system_messages import OF_MESSAGE_TYPE, conditional_arms, discarded_kinds
from meshc.lower.pyast.facts import MailboxScan
from meshc.syntax import tree
from meshc.syntax.walk import children, preorder
from meshc.types.matching.system_messages import alternatives, system_kinds
from meshc.types.terms.term import built_in_name

_SYSTEM_MESSAGES = "meshrt.process.core.system_messages"

# The types whose operators never call the program's code.
_SCALARS = ("Int", "Float", "String", "Bool", "Atom")


def receive(f: Lowerer, node: tree.Receive, dest: Destination, out: Statements) -> None:
    first = node.arms[0] if node.arms else None
    name = first.pattern.name if first and isinstance(first.pattern, tree.PName) else ""
    # Use the source name if possible, so that debuggers show it.
    message = f.temporary(name if len(node.arms) == 1 and name[:1].islower() else "message")
    f.module.receives.append((*f.module.lines(node.span), message))
    arms = _Arms(f, node, message)
    if first and first.guard is None and node.timeout is None:
        first_match = match(f, arms.rows[0].pattern, f.py.name(message), open_=True)
        is_complete = arms.rows[0].condition is None or len(arms.rows) == 1
        if not first_match.conditions and is_complete:
            _take_any(f, message, out)
            arms.continue_catch_all(out)
            out += branch_body(f, Branch(first_match, None, first.body), dest)
            return
    _select(f, node, arms, dest, out)


def take(
    f: Lowerer,
    node: tree.Messages,
    message: str,
    dest: Destination,
    out: Statements,
    otherwise: Statements,
) -> None:
    """Emit code that runs the first arm of a service's `receive` that matches the local `message`.

    If no arm matches, the code reports the message and runs `otherwise`, which must exit the
    function.
    """
    py = f.py
    arms = _Arms(f, node, message)
    out += arms.unwrap()
    received: ast.expr = py.name(message)
    if arms.system:
        received = ast.BoolOp(ast.Or(), [py.name(arms.system), received], **py.place)
    drop = py.name(f.runtime("meshrt.process.behaviours.service", "drop_unhandled"))
    otherwise = [py.expression(py.call(drop, [f.process(), received])), *otherwise]
    if not node.arms:
        out += otherwise
        return
    subject, patterns, bodies = arms.matrix()
    decision = build_decision_tree(f, patterns, bodies, is_open=True)
    if decision is not None:
        choice = _Handling(f, subject, bodies, decision.tree, otherwise)
        if not choice.is_deep():
            choice.run(dest, out)
            return
    arm = f.temporary("arm")
    tests, lowered = _tests(f, arms, arm, dest)
    # This loop never repeats. It exists only so that a matching arm can `break`.
    out.append(f.py.forever([*tests, *otherwise]))
    out.extend(run_chosen(f, arm, lowered, []))


class _Arms:
    """The arms of a `receive`, and the code that keeps them apart from system messages.

    A program without system messages gets no such code, except for its system patterns.

    Attributes:
        message: The local that holds the message.
        system: The local that holds the `SystemMessage` around the message, or None if there is
            none. It is "" if no arm can match the content of a system message.
    """

    def __init__(self, f: Lowerer, node: tree.Receive | tree.Messages, message: str) -> None:
        self.f, self.node, self.message = f, node, message
        self.is_possible = f.module.effects.uses_system_messages or any(
            system_kinds(part) for arm in node.arms for part in alternatives(arm.pattern)
        )
        self.rows = conditional_arms(
            f.module.typed, node.arms, with_system_messages=self.is_possible
        )
        self.system = ""

    def continue_catch_all(self, out: Statements) -> None:
        """Emit code that replaces a system message which the only arm must not bind."""
        py = self.f.py
        if self.rows[0].condition is not None:
            arguments = [
                py.name(self.message),
                self._accepted_kinds(),
                py.constant(self._discarded_kinds()),
            ]
            later = py.yield_from(py.call(_me(self.f, "receive_past"), arguments))
            out.append(py.if_(self._is_system(), [py.assign(self.message, later)]))

    def unwrap(self) -> Statements:
        """Return code that replaces a system message with its content, if an arm can match that."""
        py = self.f.py
        matches_content = self.f.module.effects.uses_typed_monitors or any(
            row.condition is not None or any(map(system_kinds, alternatives(row.pattern)))
            for row in self.rows
        )
        if not (self.is_possible and matches_content):
            return []
        self.system = self.f.temporary("system")
        unwrapped = [
            py.assign(self.system, py.name(self.message)),
            py.assign(self.message, py.attribute(py.name(self.system), "content")),
        ]
        return [py.if_(self._is_system(), unwrapped, [py.assign(self.system, py.constant(None))])]

    def reject(self) -> Statements:
        """Return code that discards an unmatched system message, or restores its class."""
        py = self.f.py
        discarded = self._discarded_kinds() if self.is_possible else ()
        then: Statements = []
        if self.system:
            then.append(py.assign(self.message, py.name(self.system)))
        if discarded:
            kind = py.attribute(py.name(self.message), "kind")
            then.append(py.if_(py.compare(kind, "in", py.constant(discarded)), [py.continue_()]))
        if not then:
            return []
        return [py.if_(self._was_system("is not") if self.system else self._is_system(), then)]

    def matrix(self) -> tuple[ast.expr, list[list[tree.Pattern]], list[Arm]]:
        """Return the subject, the rows of patterns and the arms, with a column per condition."""
        py = self.f.py
        conditions = sorted({row.condition for row in self.rows if row.condition is not None})
        holds, ignored = tree.PLiteral(self.node.span, True), tree.PWildcard(self.node.span)
        patterns: list[list[tree.Pattern]] = [
            [row.pattern, *(holds if row.condition == column else ignored for column in conditions)]
            for row in self.rows
        ]
        subject = py.name(self.message)
        if conditions:
            subject = py.tuple_([subject, *map(self._test, conditions)])
        return subject, patterns, [Arm(row.arm.guard, row.arm.body) for row in self.rows]

    def _test(self, condition: tuple[int, ...]) -> ast.expr:
        py = self.f.py
        if condition == OF_MESSAGE_TYPE:
            kind = py.attribute(py.name(self.system), "kind")
            return py.any_of(
                [self._was_system("is"), py.compare(kind, "in", self._accepted_kinds())]
            )
        has_parts = self.f.runtime(_SYSTEM_MESSAGES, "has_system_parts")
        return py.call(has_parts, [py.name(self.message), py.constant(condition)])

    def _is_system(self) -> ast.expr:
        system_message = self.f.runtime(_SYSTEM_MESSAGES, "SystemMessage")
        return self.f.py.class_is(self.f.py.name(self.message), system_message)

    def _was_system(self, operator: str) -> ast.expr:
        return self.f.py.compare(self.f.py.name(self.system), operator, self.f.py.constant(None))

    def _accepted_kinds(self) -> ast.expr:
        """Return the values of `SystemMessage.kind` whose content has the message type."""
        return self.f.py.constant(("", *sorted(self.f.module.typed.bound_kinds.get(self.node, ()))))

    def _discarded_kinds(self) -> tuple[str, ...]:
        module = self.f.module
        if module.discarded_kinds is None:
            module.discarded_kinds = discarded_kinds(module.typed)
        assert isinstance(self.node, tree.Receive)
        return tuple(sorted(module.discarded_kinds.get(self.node, ())))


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
    arms: _Arms,
    dest: Destination,
    out: Statements,
) -> None:
    """Emit a selective receive.

    The code scans the mailbox from the oldest message and waits for new messages until one matches.
    It then puts the skipped messages back.
    """
    py, message = f.py, arms.message
    passed, queued, arm = f.temporary("passed"), f.temporary("queued"), f.temporary("arm")
    wait: Statements = [py.assign(message, py.yield_()), py.assign(queued, py.constant(False))]
    if node.timeout is not None:
        timeout = f.spill(f.value(node.timeout, out), out, "timeout")
        wait.insert(0, py.expression(py.call(_me(f, "start_timer"), [timeout])))
        expired = py.compare(
            py.name(message), "is", py.name(f.runtime("meshrt.process.api", "TIMEOUT"))
        )
        wait.append(py.if_(expired, [py.assign(arm, py.constant(0)), py.break_()]))
    take: Statements = [
        py.assign(message, py.method(_me(f, "mailbox"), "popleft", [])),
        py.assign(queued, py.constant(True)),
    ]
    unwrap = arms.unwrap()
    tests, bodies = _tests(f, arms, arm, dest)
    none = py.constant(None)
    is_fixed = all(_depends_only_on_message(f, source_arm) for source_arm in node.arms)
    site = [_new_site(f)] if is_fixed else []
    first = py.assign(passed, py.call(_me(f, "skip"), [py.name(message), *site]))
    another = py.change(py.name(passed), "append", [py.name(message)])
    out.append(py.assign(passed, none))
    loop: Statements = [
        py.if_(_me(f, "mailbox"), take, [_waiting(f), *wait]),
        *unwrap,
        *tests,
        *arms.reject(),
        py.if_(py.compare(py.name(passed), "is", none), [first], [another]),
    ]
    out.append(MailboxScan(**vars(py.forever(loop))))
    if node.timeout is not None:
        out.append(py.expression(py.call(_me(f, "stop_timer"), [])))
    restore_skipped = py.expression(py.call(_me(f, "restore_skipped"), [py.name(passed), *site]))
    out.append(py.if_(py.compare(py.name(passed), "is not", none), [restore_skipped]))
    out.append(py.if_(py.name(queued), [_charge_budget(f)]))
    after: Statements = []
    if node.after_body is not None:
        after = f.block_statements(node.after_body, dest) or [py.pass_()]
    if len(bodies) == 1 and node.after_body is None:
        out.extend(bodies[0])
    else:
        out.extend(run_chosen(f, arm, bodies, after))


def _new_site(f: Lowerer) -> ast.expr:
    """Return an object that identifies a `receive` (`meshrt.process.core.indexed_mailbox`)."""
    key = f"receive {len(f.module.constants)}"
    return module_constant(f, key, "receive_site", f.py.call("object", []))


def _depends_only_on_message(f: Lowerer, arm: tree.Arm) -> bool:
    """Return whether an arm that has rejected a message is certain to reject it again."""
    if arm.guard is None:
        return True
    bound = {
        part.name
        for part in preorder(arm.pattern)
        if isinstance(part, tree.PName | tree.PAs) and not f.ref(part)
    }

    def is_fixed(node: tree.Node) -> bool:
        match node:
            case tree.Name():
                return node.name in bound
            case tree.Unary() | tree.Binary():
                return all(built_in_name(f.type_of(part)) in _SCALARS for part in children(node))
            case tree.Int() | tree.Float() | tree.String() | tree.Bool() | tree.Atom():
                return True
        return isinstance(node, tree.Field)

    return all(map(is_fixed, preorder(arm.guard)))


class _MessageTree(Tree):
    """A decision tree emitter for the patterns of a `receive`."""

    is_open = True

    def guard_value(self, guard: tree.Expr, out: Statements) -> ast.expr:
        """Lower a guard. A panic counts as false, since the message may have another type."""
        test, holds = self.f.guard(guard, out), self.f.temporary("holds")
        out.append(self.f.py.assign_or_false(holds, test))
        return self.f.py.name(holds)


class _Selection(_MessageTree):
    """An emitter whose leaves bind variables, store the arm number in `arm` and exit the loop."""

    arm = ""

    def emit_leaf(self, row: Row, env: dict[str, Local], out: Statements) -> None:
        out += [
            self.f.py.assign(self.arm, self.f.py.constant(row.number)),
            self.f.py.break_(),
        ]


class _Handling(_MessageTree, Choice):
    """An emitter whose leaves run the chosen arm directly."""


def _tests(
    f: Lowerer, receive_arms: _Arms, arm: str, dest: Destination
) -> tuple[Statements, list[Statements]]:
    """Return the pattern tests for a message and the bodies of the arms.

    On a match, the tests store the arm number in `arm` and exit the loop. Otherwise they fall
    through.
    """
    subject, patterns, arms = receive_arms.matrix()
    decision = build_decision_tree(f, patterns, arms, is_open=True)
    if decision is not None:
        selection = _Selection(f, subject, arms, decision.tree, [])
        if not selection.is_deep():
            selection.arm = arm
            reached = [row for row in selection.rows if row.uses]
            for number, row in enumerate(reached, 1):
                row.number = number
                selection.claim_locals(row)
            tests = selection.emit(decision.tree)
            return tests, [f.block_statements(row.arm.body, dest, row.env) for row in reached]
    choices = [
        branch
        for row, source_arm in zip(patterns, arms, strict=True)
        for branch in expand_arm(f, row, subject, source_arm, is_open=True)
    ]
    tests = select(f, choices, arm, [f.py.break_()], failing_is_false=True)
    return tests, [branch_body(f, choice, dest) for choice in choices]
