"""Detection of the unknown fields that a copy in Python code loses.

A copy of a bound struct cannot be told from a new instance. If a call receives a value with unknown
fields, it may therefore return only those values of the struct that it has received.
"""

lazy from collections.abc import Iterator
lazy from typing import Any

from meshrt.python.errors import Mismatch
from meshrt.values.containers import container_of
from meshrt.values.unknown_fields import EXTENDED_CLASSES
lazy from meshrt.cluster.terms.codec import DISUSED_FIELDS, unknown_keys_of

# By struct: the key of an unknown field, and the arguments that have no such field.
type Sent = dict[Any, tuple[str, list[Any]]]

__mesh_preemptible__ = True


def sent_structs(arguments: tuple[Any, ...]) -> Sent | None:
    """Return the structs whose unknown fields a call with these Mesh values could lose."""
    if not (EXTENDED_CLASSES and any(hasattr(c, "mesh_bound_class") for c in [*EXTENDED_CLASSES])):
        return None
    sent: Sent = {}
    others = []
    for value in _bound_structs(arguments):
        if keys := _keys_in_use(value):
            sent[value.__class__] = keys[0], []
        else:
            others.append(value)
    for value in others:
        if value.__class__ in sent:
            sent[value.__class__][1].append(value)
    return sent


def without_loss(sent: Sent | None, result: Any) -> Any:
    """Return a Mesh value from Python. Raises `Mismatch` if it may have lost unknown fields."""
    for cls, (key, others) in sent.items() if sent else ():
        # `type` differs from `cls` for the values that still have their unknown fields.
        returned = [value for value in _bound_structs(result) if type(value) is cls]
        if returned and not (others and set(others).issuperset(returned)):
            raise Mismatch(
                f"Python has returned a new `{cls.mesh_name}`, which would lose the field "
                f"`{key.partition('#')[0]}` of another build if it is a copy of an argument. "
                "Finish the upgrade, or return the instance that the function has received. To "
                "drop the field, pass a struct literal"
            )
    return result


def _keys_in_use(value: Any) -> list[str]:
    return [k for k in unknown_keys_of(value) if (value.mesh_type, k) not in DISUSED_FIELDS]


def _bound_structs(value: Any) -> Iterator[Any]:
    pending = [value]
    seen: dict[int, Any] = {}
    while pending:
        value = pending.pop()
        container = container_of(value.__class__)
        if container is not None and id(value) not in seen:
            seen[id(value)] = value
            pending += container.parts(value)
            if hasattr(value, "mesh_bound_class"):
                yield value
