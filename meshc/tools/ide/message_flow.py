"""Message flow analysis, which matches each `send` with the `receive` that can handle it.

Matching is based on pid types: a message sent to a `Pid<Request>` goes to an actor or service that
receives `Request`. The type does not identify which one, so a message counts as handled if any of
the candidates handles it.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.syntax import tree
from meshc.syntax.walk import preorder
from meshc.tools.ide.symbols import Symbol
from meshc.tools.ide.workspace import Analysis
from meshc.types.environment.refs import Ref, VariantRef
from meshc.types.terms.term import Scheme, TCon, TFun, Type, message_of, monotype, prune
from meshc.types.typed import TypedModule

LOST = "H0002"
"""The diagnostic code for an unhandled message."""


@dataclass(frozen=True, slots=True)
class Mailbox:
    """The messages that an actor, a function or the `receive` block of a service handles.

    Attributes:
        takes: The variants that its arms match.
        takes_all: Whether it has a catch-all arm, or no `receive` of its own.
    """

    definition: tree.ActorDef | tree.ServiceDef | tree.FunctionDef
    typed: TypedModule
    message: Type
    takes: frozenset[str]
    takes_all: bool
    receives: tuple[tree.Receive | tree.Messages, ...]


@dataclass(frozen=True, slots=True)
class SendSite:
    """A `send` whose message is a variant. `variant` is the constructor expression."""

    node: tree.Send
    typed: TypedModule
    message: Type
    variant: tree.Expr
    ref: VariantRef


def mailboxes(typed: TypedModule) -> Iterator[Mailbox]:
    """Yield the mailboxes of a module's actors, services and functions with a `receive`."""
    for actor in typed.interface.actors.values():
        message = _messages_of(actor.type)
        if message is not None:
            yield _mailbox(actor.definition, typed, message, (actor.definition.body,))
    for service in typed.interface.services.values():
        messages = service.definition.messages
        message = service.pid and _messages_of(service.pid)
        if messages is not None and message is not None:
            yield _mailbox(service.definition, typed, message, (messages,))
    for function in typed.functions:
        if (message := message_of(function.scheme)) is not None:
            mailbox = _mailbox(function.clauses[0], typed, message, function.clauses)
            if mailbox.receives:
                yield mailbox


def _messages_of(starting: Scheme | Type) -> Type | None:
    """Return the message type of the pid that a start function returns."""
    type_ = monotype(starting)
    pid = prune(type_.result) if isinstance(type_, TFun) else type_
    return pid.args[0] if isinstance(pid, TCon) and pid.args else None


def _mailbox(
    definition: tree.ActorDef | tree.ServiceDef | tree.FunctionDef,
    typed: TypedModule,
    message: Type,
    roots: tuple[tree.Node, ...],
) -> Mailbox:
    receives = tuple(
        node for node in preorder(*roots) if isinstance(node, tree.Receive | tree.Messages)
    )
    takes: set[str] = set()
    takes_all = not receives
    for receive in receives:
        for arm in receive.arms:
            named = list(_variants(arm.pattern, typed.refs))
            takes.update(ref.name for ref in named)
            takes_all |= not named
    return Mailbox(definition, typed, message, frozenset(takes), takes_all, receives)


def _variants(pattern: tree.Pattern, refs: dict[tree.Node, Ref]) -> Iterator[VariantRef]:
    """Yield the variants that a pattern matches at the top level. A catch-all yields none."""
    if isinstance(pattern, tree.PAs):
        yield from _variants(pattern.pattern, refs)
    elif isinstance(pattern, tree.POr):
        for alternative in pattern.alternatives:
            yield from _variants(alternative, refs)
    else:
        ref = refs.get(pattern)
        if isinstance(ref, VariantRef):
            yield ref


def send_sites(typed: TypedModule) -> Iterator[SendSite]:
    """Yield each `send` in a module that sends a variant to a pid with a known message type."""
    sent = [node for node in typed.types if isinstance(node, tree.Send) and len(node.args) == 2]
    for node in sorted(sent, key=lambda node: node.span):
        pid = prune(typed.types.get(node.args[0]) or TCon(""))
        message = node.args[1]
        variant = message.callee if isinstance(message, tree.Call) else message
        ref = typed.refs.get(variant)
        if isinstance(ref, VariantRef) and isinstance(pid, TCon) and pid.args:
            yield SendSite(node, typed, pid.args[0], variant, ref)


def modules_of(analysis: Analysis) -> list[TypedModule]:
    """Return the modules known to an analysis, with its own module last."""
    others = [typed for name, typed in analysis.modules.items() if name != analysis.scope.name]
    return [*others, analysis.typed]


def receivers(sending: SendSite, all_mailboxes: list[Mailbox]) -> list[Mailbox]:
    """Return the mailboxes whose message type matches a `send`."""
    head = prune(sending.message)
    return [
        box
        for box in all_mailboxes
        if isinstance(other := prune(box.message), TCon)
        and isinstance(head, TCon)
        and (other.name, other.module) == (head.name, head.module)
    ]


def lost_messages(analysis: Analysis) -> list[Diagnostic]:
    """Return a hint for each message that no receiver handles."""
    sent = list(send_sites(analysis.typed))
    if not sent or analysis.syntax_errors:
        return []
    all_mailboxes = [box for typed in modules_of(analysis) for box in mailboxes(typed)]
    hints = []
    for sending in sent:
        boxes = receivers(sending, all_mailboxes)
        if any(box.takes_all or sending.ref.name in box.takes for box in boxes):
            continue
        # The type checker reports the missing arms of a service.
        boxes = [box for box in boxes if not isinstance(box.definition, tree.ServiceDef)]
        if not boxes:
            continue
        names = ", ".join(f"`{box.definition.name}`" for box in boxes)
        labels = [
            Label(
                box.receives[0].span,
                f"`{box.definition.name}` receives its messages here",
                box.typed.source,
            )
            for box in boxes
        ]
        hints.append(
            Diagnostic(
                LOST,
                f"`{sending.ref.name}` is never received, so it stays in the mailbox forever",
                analysis.source,
                sending.variant.span,
                f"{names} has no arm for it",
                labels,
                severity="hint",
            )
        )
    return hints


def senders(analysis: Analysis, modules: list[TypedModule]) -> dict[Symbol, list[SendSite]]:
    """Return the send sites in `modules`, grouped by variant."""
    sites_by_variant: dict[Symbol, list[SendSite]] = {}
    for typed in modules:
        for sending in send_sites(typed):
            symbol = analysis.meanings.of_ref(sending.ref)
            if symbol is not None:
                sites_by_variant.setdefault(symbol, []).append(sending)
    return sites_by_variant
