"""The permissions of a client with a token. A client with the cookie has all of them.

A *grant* names an entity, a service or a workflow as in the source, with or without its module:

    Account                   all handlers and watches of the entity or service, and `keys`
    Account.deposit           one handler or watch
    checkout                  all operations on the runs of the workflow
    checkout.start            one of them
    checkout.signal:address   one signal
    Group.subscribe:room/*    subscriptions to the groups whose text starts with `room/`

The node resolves grants in its own program. A grant that has several meanings there has no effect.
"""

from collections.abc import Callable, Generator, Iterable, Mapping
from typing import Any, Final, NamedTuple

from meshrt.cluster.clients.gateway.operations import RequestFailed
from meshrt.cluster.wire.statuses import FORBIDDEN, INCOMPATIBLE, MATCH_BUILDS
from meshrt.process.behaviours.service import WATCH_PREFIX
from meshrt.process.core.run_state import per_run
from meshrt.system.terminal import safe_line
lazy from meshrt.cluster.terms.type_check import (
    FieldTypes,
    IllTyped,
    UnknownDefinition,
    UnknownField,
    check_term,
)
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.cluster.wire.tokens import Claims
lazy from meshrt.process.core.process import Process

Steps = Generator[Any, Any, Any]

# The characters of a client's text that a message quotes.
_QUOTED: Final = 200


class Action(NamedTuple):
    """An operation on a definition, with their stored names.

    Attributes:
        kind: `entity`, `keys`, `service`, `service keys`, `watch`, `workflow` or `group`.
    """

    kind: str
    definition: str
    member: str


class Definition(NamedTuple):
    """An entity, a service or a workflow.

    Attributes:
        name: The name in the source, with its module.
        actions: The operations by their names in a grant.
    """

    name: str
    actions: Mapping[str, Action]


class Value(NamedTuple):
    """A serialized value with its printed type, or arguments with their signature.

    The receiver accepts the value only under this type, so the client may choose it.
    """

    data: bytes
    type: str
    is_signature: bool = True


class Denied(RequestFailed):
    """A token does not permit a request, which has had no effect."""


CATALOGUES: Final[list[Callable[[], Iterable[Definition]]]] = []
"""The functions that list the program's definitions. Each gateway registers one."""

# The patterns for the text of each granted action, by the grants of a token.
_granted: Final[dict[tuple[str, ...], dict[Action, list[str]]]] = per_run({})


def handler_action(kind: str, definition: str, handler: str) -> Action:
    """Return the action that the grant for a handler permits.

    The grant for a watch permits no call of its handler, which trusts the polls that it gets.
    """
    return Action("watch" if handler.startswith(WATCH_PREFIX) else kind, definition, handler)


def definitions() -> list[Definition]:
    """Return the definitions that a grant can name in the loaded program."""
    return [definition for catalogue in CATALOGUES for definition in catalogue()]


def meanings(grant: str, known: Iterable[Definition]) -> dict[str, list[Action]]:
    """Return the actions of a grant for each definition that it can refer to, by a full name."""
    name = grant.partition(":")[0]
    owner, _, member = name.rpartition(".")
    found: dict[str, list[Action]] = {}
    for definition in known:
        titles = definition.name, definition.name.rpartition(".")[2]
        if name in titles:
            found[definition.name] = [*definition.actions.values()]
        elif owner in titles and member in definition.actions:
            found[f"{definition.name}.{member}"] = [definition.actions[member]]
    return found


def granted_actions(claims: Claims) -> dict[Action, list[str]]:
    """Return the actions that a token permits, each with the patterns for its text."""
    known = definitions()
    granted: dict[Action, list[str]] = {}
    for grant in claims.allow:
        if len(found := [*meanings(grant, known).values()]) == 1:
            pattern = grant.partition(":")[2] if ":" in grant else "*"
            for action in found[0]:
                granted.setdefault(action, []).append(pattern)
    return granted


def authorize(
    me: Process,
    connection: Connection,
    action: Action,
    value: Value | None = None,
    *,
    text: str = "",
    read_fields: Callable[[], Generator[Any, Any, FieldTypes]] | None = None,
) -> Steps:
    """Raise `Denied` unless a client may perform `action` with `value`.

    Args:
        text: The text of the signal or the group.
        read_fields: A function that returns the optional fields of the other builds.
    """
    if (claims := connection.peer.claims) is None:
        return
    if not _matches(_granted.get(claims.allow, {}).get(action, ()), text):
        # The program may have loaded further definitions.
        _granted[claims.allow] = granted_actions(claims)
        if not _matches(_granted[claims.allow].get(action, ()), text):
            raise _not_granted(claims, action, text)
    if value is None:
        return
    try:
        try:
            yield from _check(me, value, {})
        except UnknownField:
            if read_fields is None:
                raise
            yield from _check(me, value, (yield from read_fields()))
    except IllTyped as error:
        reason = f"cannot accept the values for `{_title(action)}` from the token `{claims.name}`"
        reason += f": {safe_line(str(error), _QUOTED)}"
        if isinstance(error, UnknownDefinition):
            raise Denied(INCOMPATIBLE, f"{reason}. {MATCH_BUILDS}") from None
        raise Denied(FORBIDDEN, reason) from None


def _matches(patterns: Iterable[str], text: str) -> bool:
    return any(
        text.startswith(pattern[:-1]) if pattern.endswith("*") else text == pattern
        for pattern in patterns
    )


def _check(me: Process, value: Value, other_fields: FieldTypes) -> Steps:
    for _ in check_term(
        value.data, value.type, is_signature=value.is_signature, other_fields=other_fields
    ):
        yield me.yield_turn()


def needs_cookie(claims: Claims, subject: str) -> Denied:
    """Return the failure of a request that no grant can permit."""
    return Denied(FORBIDDEN, f"the token `{claims.name}` cannot {subject}. That needs the cookie")


def _title(action: Action) -> str:
    """Return the grant for an action, or "" if the program lacks it."""
    for definition in definitions():
        for member, each in definition.actions.items():
            if each == action:
                return f"{definition.name}.{member}".removeprefix("Main.")
    return ""


def _not_granted(claims: Claims, action: Action, text: str) -> Denied:
    if not (title := _title(action)):
        name = safe_line(f"{action.definition}.{action.member}", _QUOTED)
        reason = f"the node has no operation `{name}` that a token can use. {MATCH_BUILDS}"
        return Denied(INCOMPATIBLE, reason)
    title += f":{safe_line(text, _QUOTED)}" if text else ""
    advice = "Create a token with this name in `meshc token --allow`"
    known = definitions()
    for grant in claims.allow:
        found = meanings(grant, known)
        if len(found) > 1 and any(action in actions for actions in found.values()):
            advice = f"Its grant `{grant}` is ambiguous. Use one of: {', '.join(found)}"
    return Denied(FORBIDDEN, f"the token `{claims.name}` does not allow `{title}`. {advice}")
