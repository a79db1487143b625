"""The form of operations between nodes: the name of their kind, and the tuple of their fields.

As in a message, the decoder ignores additional fields, and uses the defaults for omitted ones.
"""

from dataclasses import fields
from math import inf
from typing import Any, Final

from meshrt.cluster.sharding.protocol import entries as ops
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.codec import required_fields
from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import KINDS

# Each kind with its class, and with the classes that a peer's fields must have.
_KINDS: Final[dict[str, tuple[type[ops.Operation], tuple[type, ...]]]] = {
    "invoke": (ops.Invoke, (tuple, tuple)),
    "invoke_with_options": (ops.InvokeWithOptions, (tuple, tuple, object, object)),
    "client_cast": (ops.ClientCast, (tuple,)),
    "start": (ops.Start, ()),
    "cancel": (ops.Cancel, (int, bool)),
    "message": (ops.Message, (int, object, object)),
    "delayed_message": (ops.DelayedMessage, (int, float, object)),
    "notification": (ops.Notification, (int, object, str, tuple)),
    "publication": (ops.Publication, (int, object)),
    "ask": (ops.Ask, (int, tuple)),
    "delivery": (ops.Delivery, (int, tuple)),
    "stop": (ops.Stop, (int,)),
    "exit": (ops.Exit, (int, Pid, str, str)),
    "down": (ops.Down, (int, int, Pid, str, str)),
    "monitor": (ops.Monitor, (int,)),
    "open_call": (ops.OpenCall, (int, str)),
}

_LAYOUTS: Final = {
    cls: (kind, [field.name for field in fields(cls)])  # type: ignore[arg-type]
    for kind, (cls, _) in _KINDS.items()
}
_REQUIRED: Final = {kind: required_fields(cls) for kind, (cls, _) in _KINDS.items()}


def encode_operation(operation: ops.Operation) -> tuple[str, tuple[Any, ...]]:
    """Return the kind and the fields of an operation."""
    kind, names = _LAYOUTS[operation.__class__]
    return kind, tuple([getattr(operation, name) for name in names])


def decode_operation(kind: str, values: object) -> ops.Operation:
    """Validate a peer's operation, and return it. Raises `ProtocolError`."""
    if kind in _KINDS and isinstance(values, tuple):
        cls, classes = _KINDS[kind]
        if len(values) >= _REQUIRED[kind] and all(map(isinstance, values, classes, strict=False)):
            operation = cls(*values[: len(classes)])
            if isinstance(operation, ops.Invoke):
                operation.handler = operation.handler[:3]
            if _is_valid(operation):
                return operation
    raise ProtocolError("malformed operation on a key")


def are_valid_options(id_: object, delay: object) -> bool:
    """Return whether the values of a peer or a client can be those of `InvokeWithOptions`."""
    is_id = id_ is None or (isinstance(id_, str) and len(id_) <= ops.MAX_ID_BYTES)
    return is_id and (delay is None or (isinstance(delay, int) and delay >= 0))


def _is_valid(operation: ops.Operation) -> bool:
    match operation:
        case ops.InvokeWithOptions(id=id_, delay=delay) if not are_valid_options(id_, delay):
            return False
        case ops.Invoke(handler=handler):
            return [*map(type, handler)] == [str] * 3
        case ops.Exit(kind=kind) | ops.Down(kind=kind):
            return kind in KINDS
        case ops.DelayedMessage(delay=delay):
            return 0 <= delay < inf
        case ops.Notification(parts=parts):
            return len(parts) >= 2
    return True
