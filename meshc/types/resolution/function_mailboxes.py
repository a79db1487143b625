"""Inference of the message types of functions.

    fn next() = receive do n -> n + 1 end       # needs a mailbox of Int
    fn twice() = next() + next()                # needs one too, because it names `next`
    let pid = spawn(twice)                      # Pid<Int>

Each function is checked against a `Mailbox` with an unknown message type. If its body uses that
mailbox, the type is generalized with the signature (`Scheme.mailbox`). Each reference to the
function then unifies an instance of the type with that of the surrounding code. A function that
runs in another process gets a new mailbox instead, so it does not constrain its starter.

Within a recursive group, a reference can precede the body that uses the mailbox. Such a mailbox is
*open*, and `settle_references` links the references to it once the bodies are inferred.

A body uses its mailbox through `receive`, `self()` or a typed monitor. A named function, a local
function and a `let` of a closure each have their own `Mailbox`. Any other closure shares that of
the surrounding code. References to open mailboxes are not unified at once, because that would tie
all callers of a plain helper to one message type.

The handlers of one HTTP connection run in the same process in turn, and have different message
types. In a program with a server, `self()` and typed monitors therefore call `Process.expose`, and
the connection replaces such a process after the response.
"""

from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from typing import Final

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context, MailboxReference
from meshc.types.constraints.value_restriction import mark_stateful
from meshc.types.environment.scopes import Env, Frame, Mailbox
from meshc.types.terms.print import show_pair
from meshc.types.terms.schemes import lower_blocked, requires_only
from meshc.types.terms.subtypes import with_json
from meshc.types.terms.term import (
    JSON,
    MONITORS,
    NEVER,
    RECEIVES,
    SPAWNS,
    STATEFUL,
    USES_SELF,
    MailboxNeed,
    Scheme,
    TTuple,
    TVar,
    Type,
    free_variables,
    prune,
    substitute,
)
from meshc.types.terms.unify import deeper, lower_level

ONE_TYPE_HELP: Final = (
    "a process has one message type; define a sum type with a variant for each kind of message, "
    "or wait for a reply with `Process.ask`"
)
INHERITED_HELP: Final = (
    "a spawned function value has the message type of the code that starts it; for another type, "
    "annotate its pid as `Pid`, or use a function that starts it: `fn -> spawn(worker) end`"
)

# The library modules and functions that run their function arguments in a new process.
_STARTING: Final = frozenset(
    {"HTTP", "Http", "Job", "Sim", "Tcp", "Ws"}
    | {"Health.check", "Lease.hold", "Node.map", "Pg.listen", "Test.mock_actor", "Test.run"}
    | {"Timer.apply_after"}
)
# The functions of these modules that use the caller's process instead.
_IN_CALLER: Final = frozenset(
    {"HTTP.stream", "HTTP.stream_bytes", "Sim.always", "Sim.eventually", "Ws.upgrade"}
)
# The library functions whose function argument runs in a supervisor.
_SUPERVISING: Final = frozenset({"Singleton.start", "Supervisor.start_child"})
# The library functions whose third argument starts the owner of a socket.
_ACCEPTING: Final = frozenset({"Tcp.serve", "Ws.upgrade"})

BORROWING: Final = _ACCEPTING | {"HTTP.use"}
"""The library functions whose second argument runs in a process with another message type."""

# For each kind of code that lacks some access to a mailbox: its description, and the help.
_RESTRICTED: Final = {
    "actor": ("in `terminate`", "receive the message in the body of the actor"),
    "service": ("in a service", "handle messages in a `receive` block next to the handlers"),
    "init": (
        "in the `init` of a service without `receive`",
        "add a `receive` block to the service, so that `init` runs in its process",
    ),
    "supervisor": ("in a supervisor", "move it into the child"),
    "callback": (
        "in middleware, or in the function that wraps frames",
        "this function shares its process with other code; wait for a reply with `Process.ask`",
    ),
    "start": (
        "in the function that starts the owner of a socket",
        "its process exits at once; move this into the owner: `fn socket -> spawn(f, socket) end`",
    ),
    "entity": (
        "in an entity",
        "an entity is not a process; use a `cast` handler, with `after:` for a timer",
    ),
    "upgrade": ("in `upgrade`", "`upgrade` may only compute the state; move this into `resume`"),
    "workflow": ("in a workflow or step", "wait for a signal with `Workflow.receive`"),
    "method": ("in a method", "move it into an ordinary function"),
    "generalized": ("while the type of its receiver is unknown", "annotate the receiver"),
    "module": ("at the top level", "move it into a function"),
}
_ACTIONS: Final = {
    USES_SELF: "get a typed pid",
    MONITORS: "request messages",
    RECEIVES: "wait for messages",
}


def runs_elsewhere(library: str) -> bool:
    """Return whether the library function of this name runs its arguments in another process."""
    name = library.partition("/")[0]
    if name in _IN_CALLER:
        return False
    return name in _SUPERVISING or not _STARTING.isdisjoint((name, name.partition(".")[0]))


@cache
def has_own_mailboxes(library: str) -> bool:
    """Return whether any argument of this library function does not use the caller's mailbox."""
    return runs_elsewhere(library) or library in BORROWING


def argument_mailboxes(cx: Context, library: str, count: int) -> list[Mailbox | None]:
    """Return the mailbox for each argument of a library function, or None for the caller's."""
    shared = process_mailbox(cx) if runs_elsewhere(library) else None
    if library.partition("/")[0] in _SUPERVISING:
        shared = Mailbox("supervisor", USES_SELF, level=cx.level)
    elif library == "Test.run":
        shared = replace(process_mailbox(cx), postponed=[])
    special = {1: Mailbox("callback")} if library in BORROWING else {}
    if library in _ACCEPTING:
        special[2] = Mailbox("start", USES_SELF, level=cx.level)
    return [special.get(at, shared) for at in range(count)]


def process_mailbox(cx: Context) -> Mailbox:
    """Return the mailbox of a new process, whose message type is not known yet."""
    return Mailbox("process", RECEIVES, cx.fresh(), cx.level)


def function_mailbox(cx: Context) -> Mailbox:
    """Return the mailbox of a function, which represents that of each caller."""
    return Mailbox("function", RECEIVES, cx.fresh(), cx.level)


def with_mailbox(env: Env, node: tree.Expr | None, mailbox: Mailbox | None) -> Env:
    """Return the scope with `mailbox` if `node` is a closure or a name, and otherwise `env`.

    Any other expression runs in the current process, in order to compute a function.
    """
    root = node
    while isinstance(root, tree.Field):
        root = root.object
    if mailbox is None or not (isinstance(node, tree.Closure) or isinstance(root, tree.Name)):
        return env
    return Env(env, replace(env.frame, mailbox=mailbox, actor=None))


def process_message(cx: Context, function: tree.Expr, mailbox: Mailbox) -> Type | None:
    """Record and return the message type of a process that runs `function`, or None without one."""
    is_open = any(reference.frame.mailbox is mailbox for reference in cx.mailbox_references)
    if not (mailbox.used or is_open):
        return None
    cx.typed.own_mailboxes[function] = mailbox.message
    return mailbox.message and with_json(mailbox.message, JSON)


# ---------------------------------------------------------------- uses


def use_mailbox(cx: Context, frame: Frame, access: int, subject: str, span: Span) -> Type | None:
    """Record that `subject` needs `access` to the mailbox, and return the message type.

    Return None if the mailbox is untyped, or after an error (E0015, E0017).
    """
    mailbox = frame.mailbox
    if access == SPAWNS and not mailbox.allowed:
        return None
    if access > mailbox.allowed:
        place, help_ = _RESTRICTED[mailbox.kind]
        cx.error(
            "E0017" if access == RECEIVES else "E0015",
            f"{subject} cannot {_ACTIONS[access]} {place}",
            span,
            label="this uses the mailbox of the current process",
            helps=[help_],
        )
        return None
    mailbox.used = max(mailbox.used, access)
    if mailbox.postponed is not None and access < RECEIVES:
        mailbox.postponed.append((assumed := TVar(mailbox.level), subject, span))
        return assumed
    postponed, mailbox.postponed = mailbox.postponed, None
    for earlier in postponed or ():
        _expect_message(cx, mailbox.message, *earlier)
    return mailbox.message


def link_mailbox(cx: Context, env: Env, node: tree.Expr) -> None:
    """If the resolved name `node` refers to a function with a message type, require that type."""
    if node not in cx.uses:
        return
    subject, mapping = cx.uses[node]
    scheme = subject if isinstance(subject, Scheme) else subject.type
    if (target := cx.open_mailboxes.get(subject)) is not None:
        cx.mailbox_references.append(
            reference := MailboxReference(node, env.frame, target, mapping)
        )
        _keep_monomorphic(env.frame.mailbox, target.level)
        _link_open(cx, reference)
    elif isinstance(scheme, Scheme) and (need := scheme.mailbox) is not None:
        _link(cx, env.frame, node, replace(need, message=substitute(need.message, mapping)))


def _link(cx: Context, frame: Frame, node: tree.Expr, need: MailboxNeed) -> None:
    cx.typed.mailbox_needs[node] = need
    subject = f"`{cx.source.text[slice(*node.span)]}`"
    message = use_mailbox(cx, frame, need.access, subject, node.span)
    helps = [INHERITED_HELP] if frame.mailbox.is_inherited else []
    if node not in cx.result_hints:
        helps.append(f"to run it in a new process, pass `fn -> spawn({subject[1:-1]}) end` instead")
    own = message or TVar(frame.mailbox.level)
    _expect_message(cx, own, need.message, subject, node.span, helps)
    if need.access == RECEIVES and message is not None:
        # The function may keep its messages, so a pid of this process must have a single type.
        mark_stateful(cx, message)


def _expect_message(
    cx: Context, own: Type | None, needed: Type, subject: str, span: Span, helps: Sequence[str] = ()
) -> None:
    assert own is not None
    failure = cx.unify(own, needed, span)
    if failure is None:
        return
    if failure.kind == "infinite":
        cx.mismatch(failure, own, needed, span)
        return
    received, wanted = show_pair(own, needed)
    cx.error(
        "E0014",
        f"{subject} needs a mailbox of {wanted}, but this process receives {received}",
        span,
        label=f"this needs a mailbox of {wanted}",
        labels=cx.origins.labels(failure, span, []),
        helps=[*helps, ONE_TYPE_HELP],
    )


# ---------------------------------------------------------------- recursive groups


def _link_open(cx: Context, reference: MailboxReference) -> bool:
    """Link a reference to an open mailbox if that has new uses, and return whether it has."""
    target, linked = reference.target, cx.typed.mailbox_needs.get(reference.node)
    if target.used <= (linked.access if linked else 0):
        return False
    assert target.message is not None
    _link(cx, reference.frame, reference.node, MailboxNeed(target.message, target.used))
    return True


def _keep_monomorphic(mailbox: Mailbox, level: int) -> None:
    if mailbox.message is not None:
        lower_level(mailbox.message, level)


def settle_references(cx: Context, start: int = 0) -> None:
    """Link the references to open mailboxes from index `start` on, up to a fixed point."""
    references = cx.mailbox_references[start:]
    if not references:
        return
    while sum(_link_open(cx, reference) for reference in references):
        pass
    for reference in references:
        need = cx.typed.mailbox_needs.get(reference.node)
        in_message = set(free_variables([need.message] if need else []))
        for variable, instance in list(reference.mapping.items()):
            # A recursive call can change the type arguments, but not those of its mailbox.
            if not in_message.isdisjoint(free_variables([variable])):
                label = "this call has {found} for the message type {expected}"
                cx.expect(variable, instance, reference.node.span, label)


def close_local_mailboxes(cx: Context, mailboxes: Sequence[Mailbox], start: int) -> None:
    """Prepare the mailboxes of local functions for generalization at `cx.level`.

    The references from index `start` on are those in their bodies. If one of them names an
    enclosing function, the mailboxes stay open and monomorphic until that function is inferred.
    """
    references = cx.mailbox_references[start:]
    level = min((reference.target.level for reference in references), default=cx.level + 1)
    if level > cx.level:
        del cx.mailbox_references[start:]
        return
    for mailbox in (*mailboxes, *(reference.frame.mailbox for reference in references)):
        mailbox.level = min(mailbox.level, level)
        _keep_monomorphic(mailbox, level)


def generalise_function(cx: Context, type_: Type, mailbox: Mailbox) -> Scheme | Type:
    """Generalize the type of a function, together with its message type if it has one."""
    if mailbox.level <= cx.level:
        # The mailbox of this local function is still open.
        scheme = _as_scheme(cx.generalise(type_))
        cx.open_mailboxes[scheme] = mailbox
        return scheme
    # A method call that is resolved later can no longer add to the function's needs.
    mailbox.kind, mailbox.allowed = "generalized", 0
    if not mailbox.used or mailbox.message is None:
        return cx.generalise(type_)
    need = MailboxNeed(with_json(mailbox.message, JSON), mailbox.used)
    # A pending constraint, such as the message of a monitor, will still determine the type.
    lower_blocked(deeper(need.message, cx.level), cx.level)
    is_own = deeper(need.message, cx.level) and prune(need.message) not in deeper(type_, cx.level)
    if is_own and requires_only(need.message, (STATEFUL,)):
        need = replace(need, message=NEVER)
    both = _as_scheme(cx.generalise(TTuple((type_, need.message))))
    return replace(both, type=type_, mailbox=need)


def _as_scheme(type_: Scheme | Type) -> Scheme:
    return type_ if isinstance(type_, Scheme) else Scheme((), type_)
