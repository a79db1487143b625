"""Types of messages for Python actors. See `meshrt.process.core.message_types`."""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.foreign.descriptors import descriptor
from meshc.lower.foreign.names import parse_expression
from meshc.types.mailboxes.uses import message_type
from meshc.types.terms.term import TCon, TFun, TVar, Type, children, is_address, prune

MESSAGE_TYPES = "meshrt.process.core.message_types"

# The position of the receiver in each library function that causes later messages to it.
_RECEIVERS = {"Group.join": 1, "Name.register": 1, "Pg.listen": 2}
_TIMERS = ("Timer.send_after", "Timer.start", "Timer.send_every")


def attach_type(f: Lowerer, values: list[ast.expr], type_: Type | None, out: Statements) -> None:
    """Attach its type to the message `values[-1]` for the pid `values[0]`, if Python needs it."""
    if type_ is None or not _is_ambiguous(type_):
        return

    def special(part: Type) -> str | None:
        return f.dictionary_scope.descriptors.get(part, "None") if _is_open(part) else None

    f.save(values, out)
    described = parse_expression(f, descriptor(f.module, type_, special))
    typed = f.py.call(f.runtime(MESSAGE_TYPES, "with_type"), [values[0], values[-1], described])
    is_needed = f.py.name(f.runtime(MESSAGE_TYPES, "HAS_PYTHON_ACTORS"))
    values[-1] = f.py.choose(is_needed, typed, values[-1])


def prepare_receiver(
    f: Lowerer, name: str, signature: Type | None, values: list[ast.expr], out: Statements
) -> None:
    """Adapt the arguments `values` of the library function `name`, if it sends messages."""
    if not isinstance(signature, TFun):
        return
    if name in _TIMERS:
        attach_type(f, values, signature.params[-1], out)
    elif (at := _RECEIVERS.get(name)) and _is_ambiguous(message_type(signature.params[at])):
        values[at] = f.py.call(f.runtime(MESSAGE_TYPES, "mark_ambiguous"), [values[at]])


def _is_open(type_: Type) -> bool:
    return isinstance(type_, TVar) or type_ in (TCon("Any"), TCon("Ptr"))


def _is_ambiguous(type_: Type | None) -> bool:
    """Return whether a type has a `DateTime` or `Json` outside of a declared field."""
    # Types share their parts, so a walk without `seen` could take exponential time.
    seen: set[int] = set()
    stack = [type_] if type_ else []
    while stack:
        part = prune(stack.pop())
        if part in (TCon("DateTime"), TCon("Json")):
            return True
        if id(part) not in seen and not (isinstance(part, TCon) and is_address(part)):
            seen.add(id(part))
            stack += children(part)
    return False
