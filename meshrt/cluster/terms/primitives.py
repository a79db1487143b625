"""The primitive types that terms share with the messages of the wire protocol."""

from dataclasses import dataclass
from typing import Annotated, dataclass_transform

U32 = Annotated[int, "u32"]
U64 = Annotated[int, "u64"]


class ProtocolError(Exception):
    """The peer violated the protocol. Decoding raises only this exception, even for hostile
    input.
    """


@dataclass_transform(frozen_default=True)
def record[T](cls: type[T]) -> type[T]:
    """Declare a record that is nested in messages. Like them, it is frozen only for type
    checking.
    """
    return dataclass(slots=True, unsafe_hash=True)(cls)


@record
class PidTriple:
    """A process identifier that is valid on every node.

    `node` is the exact node name, `creation` identifies the node's incarnation, and `number` is the
    process number on that node.
    """

    node: str
    creation: U32
    number: U64


def describe_unknown(name: str) -> str:
    """Return the phrase for a value of `TermCodec.unknown`, which is a type or a function."""
    return f"unknown {name}" if name.startswith("function `") else f"unknown type {name}"
