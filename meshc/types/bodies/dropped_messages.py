"""Detection of messages that a service or a short process would drop (E0012, as a warning).

A service has at most one `receive`, and drops the messages that match no arm. Each variant of its
message type therefore needs an arm. Atoms, numbers and strings cannot be enumerated, so they are
checked where the service sends them to itself.
"""

from dataclasses import replace

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.local_bindings import captures, local_definition
from meshc.types.declarations.reachable_code import Modules, Use, uses
from meshc.types.environment.refs import library_name
from meshc.types.mailboxes.uses import SENDING, message_type
from meshc.types.matching.exhaustiveness import decide_shapes, missing_arms
from meshc.types.matching.missing_patterns import missing_patterns
from meshc.types.matching.normalized_patterns import ANY, Shape, Shapes
from meshc.types.matching.system_messages import alternatives, bare_alternatives, system_kinds
from meshc.types.resolution.sendable import functions_in
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, Type
from meshc.types.typed import Service


def check_dropped_messages(cx: Context, modules: Modules) -> None:
    """Warn of the messages that the module's services have no arm for. It must have no errors."""
    for service in cx.typed.services:
        messages = service.definition.messages
        message = message_type(cx.world.current.services[service.definition.name].pid)
        if messages is not None and message is not None:
            _check_variants(cx, messages, message)
            if cx.world.sum(message) is not None:
                continue
        if not service.entity and _may_use_own_pid(cx, service.definition):
            _check_own_messages(cx, service, modules)
    for closure, message in cx.typed.own_mailboxes.items():
        if isinstance(closure, tree.Closure) and message is not None:
            _check_closure(cx, closure)


def _check_closure(cx: Context, closure: tree.Closure) -> None:
    """Warn if a spawned closure sends to `self()`, which it mistakes for its starter."""
    parts = list(descendants(closure))
    sends = [n for n in parts if isinstance(n, tree.Send) and isinstance(n.args[0], tree.SelfPid)]
    if not sends or any(map(cx.typed.receives, parts)) or not _is_started(cx, closure):
        return
    # The closure may call a function value that receives.
    captured = (cx.types.get(use, ERROR) for use in captures(cx.typed, closure))
    if not any(functions_in(cx.world, type_) for type_ in captured):
        cx.error(
            "E0012",
            "this process sends a message to itself, but never receives",
            sends[0].args[0].span,
            label="this is the pid of the new process",
            helps=["to address the starter, write `let parent = self()` outside the closure"],
            warning=True,
        )


def _is_started(cx: Context, closure: tree.Closure) -> bool:
    """Return whether `closure` is all that a process runs, unlike the callback of a socket."""
    for node in cx.types:
        if isinstance(node, tree.Spawn) and node.target is closure:
            return True
        if isinstance(node, tree.Call | tree.Pipe) and closure in node.args:
            library = library_name(cx.typed.name_target(node.callee))
            return library.startswith(("Job.", "Process.spawn_link", "Timer.apply_after"))
    return False


def _check_variants(cx: Context, messages: tree.Messages, message: Type) -> None:
    """Warn of the variants that no arm matches, with any guard and any literals."""
    shapes = Shapes(cx.refs, cx.world.modules.__getitem__)
    patterns = (part for arm in messages.arms for part in alternatives(arm.pattern))
    rows = [[_only_variants(shapes.shape(part))] for part in patterns if not system_kinds(part)]
    missing: list[str] = []
    if rows:
        if (decision := decide_shapes(shapes, rows, [False] * len(rows))) is not None:
            missing = [row[0] for row in missing_patterns(shapes, decision, 1)]
    elif (info := cx.world.sum(message)) is not None:
        missing = [variant.pattern for variant in info.variants.values()]
    if missing:
        listing = ", ".join(missing)
        cx.error(
            "E0012",
            f"this service drops some messages of type {show(message)}",
            Span(messages.span.start, messages.span.start + len("receive")),
            label=f"missing: {listing}",
            helps=[f"add the missing patterns ({listing}); to ignore a message, return the state"],
            fixes=[missing_arms(cx, messages, message, missing)],
            warning=True,
        )


def _only_variants(shape: Shape) -> Shape:
    """Return `shape` with a wildcard in place of each literal and list."""
    if shape.either:
        return Shape(either=tuple(map(_only_variants, shape.either)))
    if shape.head is None or shape.head.kind not in ("variant", "tuple", "struct"):
        return ANY
    return replace(shape, args=tuple(map(_only_variants, shape.args)))


def _may_use_own_pid(cx: Context, service: tree.ServiceDef) -> bool:
    """Return whether a service or a function that it names has `self()`, without a search."""
    start, end = service.span
    needs = cx.typed.mailbox_needs
    return "self" in cx.source.text[start:end] or any(start < n.span.start < end for n in needs)


def _check_own_messages(cx: Context, service: Service, modules: Modules) -> None:
    """Warn of the messages that a service addresses to itself, and that no arm can match."""
    definition = service.definition
    name, messages = definition.name, definition.messages
    functions = [*service.init] if service.init_in_child else []
    functions += service.sharding.resume if service.sharding else ()
    roots = filter(None, (*(f.clause for f in functions), *definition.handlers, messages))
    for use in uses(cx.typed, roots, modules, enters_services=False):
        address, message = _delivery(use)
        if address is None or not _is_own_pid(use, address):
            continue
        if messages is None:
            reason = "it has no `receive`"
            help_ = "handle the message in a `receive do |state| … end` next to the handlers"
        elif not any(_may_match(arm.pattern, message) for arm in messages.arms):
            reason = "no arm of its `receive` matches"
            help_ = "add an arm for the message, or correct the message"
        else:
            continue
        path = use.labels("this addresses a message to the service itself")
        headline = f"`{name}` drops this message, because {reason}"
        cx.error_along("E0012", headline, path, helps=[help_], warning=True)


def _delivery(use: Use) -> tuple[tree.Expr | None, tree.Expr | None]:
    """Return the pid that `use` sends messages to, and the message. Each is None if unknown."""
    if isinstance(use.node, tree.Send):
        return use.node.args[0], use.node.args[1]
    if isinstance(use.node, tree.Call | tree.Pipe):
        callee, arguments = use.module.application(use.node)
        if library_name(callee) in SENDING:
            return arguments[0], arguments[-1]
        if library_name(callee) == "Group.join":
            return arguments[1], None
    return None, None


def _is_own_pid(use: Use, address: tree.Expr) -> bool:
    pid = local_definition(use.module.tree, address)
    if isinstance(pid, tree.Call):
        return library_name(use.module.target(pid.callee)) == "Process.self"
    return isinstance(pid, tree.SelfPid)


def _may_match(pattern: tree.Pattern, message: tree.Expr | None) -> bool:
    """Return False if the literals or the tuples in `message` rule out a match of `pattern`."""
    for part in bare_alternatives(pattern):
        match part, message:
            case tree.PAtom(), tree.Atom():
                is_possible = part.name == message.name
            case tree.PLiteral(), tree.Int() | tree.String() | tree.Bool():
                is_possible = part.value == message.value
            case tree.PTuple(), tree.Tuple() if len(part.items) == len(message.items):
                is_possible = all(map(_may_match, part.items, message.items, strict=False))
            case _:
                is_possible = not system_kinds(part)
        if is_possible:
            return True
    return False
