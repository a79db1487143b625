"""Which messages reach which `receive`: who sends a variant, and who takes it.

The types of pids tell: a message to a `Pid<Request>` goes to an actor or service that receives
`Request`s. Which of several it is they do not tell, so that a message counts as taken when one of
them takes it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.tools.ide.symbols import Symbol
from meshc.tools.ide.workspace import Analysis
from meshc.types.environment.refs import Ref, VariantRef
from meshc.types.terms.print import show
from meshc.types.terms.term import Scheme, TCon, TFun, Type, prune
from meshc.types.typed import TypedModule

LOST = "H0002"
"""The code of a message that nobody takes."""


@dataclass(frozen=True, slots=True)
class Mailbox:
    """Where an actor, or the `receive` of a service, takes its messages. `takes` are the variants
    that its arms name, `takes_all` says whether an arm is for any message."""

    definition: tree.ActorDef | tree.ServiceDef
    typed: TypedModule
    message: Type
    takes: frozenset[str]
    takes_all: bool
    receives: tuple[tree.Receive | tree.Messages, ...]


@dataclass(frozen=True, slots=True)
class SendSite:
    """A `send` of a variant: `variant` is the node that makes it."""

    node: tree.Send
    typed: TypedModule
    message: Type
    variant: tree.Expr
    ref: VariantRef


def mailboxes(typed: TypedModule) -> Iterator[Mailbox]:
    """Those of a module."""
    for actor in typed.interface.actors.values():
        message = _messages_of(actor.type)
        if message is not None:
            yield _mailbox(actor.definition, typed, message, (actor.definition.body,))
    for service in typed.interface.services.values():
        messages = service.definition.messages
        message = _messages_of(service.clients["start"].type)
        if messages is not None and message is not None:
            yield _mailbox(service.definition, typed, message, (messages,))


def _messages_of(starting: Scheme | Type) -> Type | None:
    """The type of the messages of what a function starts."""
    type_ = prune(starting.type if isinstance(starting, Scheme) else starting)
    pid = prune(type_.result) if isinstance(type_, TFun) else type_
    return pid.args[0] if isinstance(pid, TCon) and pid.args else None


def _mailbox(
    definition: tree.ActorDef | tree.ServiceDef,
    typed: TypedModule,
    message: Type,
    roots: tuple[tree.Node, ...],
) -> Mailbox:
    receives = tuple(
        node
        for root in roots
        for node in _below(root)
        if isinstance(node, tree.Receive | tree.Messages)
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
    """The variants that a pattern takes apart at its head; none if it fits any."""
    if isinstance(pattern, tree.PAs):
        yield from _variants(pattern.pattern, refs)
    elif isinstance(pattern, tree.POr):
        for alternative in pattern.alternatives:
            yield from _variants(alternative, refs)
    else:
        ref = refs.get(pattern)
        if isinstance(ref, VariantRef):
            yield ref


def _below(root: tree.Node) -> Iterator[tree.Node]:
    stack = [root]
    while stack:
        node = stack.pop()
        yield node
        stack.extend(reversed(list(children(node))))


def send_sites(typed: TypedModule) -> Iterator[SendSite]:
    """The places of a module that send a variant to somebody whose messages are known."""
    sent = [node for node in typed.types if isinstance(node, tree.Send) and len(node.args) == 2]
    for node in sorted(sent, key=lambda node: node.span):
        pid = prune(typed.types.get(node.args[0]) or TCon(""))
        made = node.args[1]
        variant = made.callee if isinstance(made, tree.Call) else made
        ref = typed.refs.get(variant)
        if isinstance(ref, VariantRef) and isinstance(pid, TCon) and pid.args:
            yield SendSite(node, typed, pid.args[0], variant, ref)


def modules_of(analysis: Analysis) -> list[TypedModule]:
    """The modules that a module can meet, itself included."""
    others = [typed for name, typed in analysis.modules.items() if name != analysis.scope.name]
    return [*others, analysis.typed]


def receivers(sending: SendSite, known: list[Mailbox]) -> list[Mailbox]:
    """Those whose messages are of the type that is sent."""
    head = prune(sending.message)
    return [
        box
        for box in known
        if isinstance(other := prune(box.message), TCon)
        and isinstance(head, TCon)
        and (other.name, other.module) == (head.name, head.module)
    ]


def lost_messages(analysis: Analysis) -> list[Diagnostic]:
    """Messages that would wait in a mailbox for ever."""
    sent = list(send_sites(analysis.typed))
    if not sent or analysis.mistakes:
        return []
    known = [box for typed in modules_of(analysis) for box in mailboxes(typed)]
    found = []
    for sending in sent:
        boxes = receivers(sending, known)
        if not boxes or any(box.takes_all or sending.ref.name in box.takes for box in boxes):
            continue
        names = ", ".join(f"`{box.definition.name}`" for box in boxes)
        labels = [
            Label(
                box.receives[0].span,
                f"`{box.definition.name}` takes its messages here",
                box.typed.source,
            )
            for box in boxes
        ]
        found.append(
            Diagnostic(
                LOST,
                f"nobody takes `{sending.ref.name}`: it waits in the mailbox for ever",
                analysis.source,
                sending.variant.span,
                f"{names} has no arm for it",
                labels,
                severity="hint",
            )
        )
    return found


def senders(analysis: Analysis, modules: list[TypedModule]) -> dict[Symbol, list[SendSite]]:
    """The places that send each variant."""
    found: dict[Symbol, list[SendSite]] = {}
    for typed in modules:
        for sending in send_sites(typed):
            symbol = analysis.meanings.of_ref(sending.ref)
            if symbol is not None:
                found.setdefault(symbol, []).append(sending)
    return found


def shown_message(box: Mailbox) -> str:
    return show(box.message)
