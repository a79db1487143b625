"""The part of a client's schema on which one call depends, and its comparison with a node's build.

A client and a node can each be the newer one. They are therefore compatible if the change from
either to the other is not breaking.

A call with an effect must be refused before it runs. Reading the result of a run has no effect, so
the client itself refuses a result that it cannot read.
"""

import json
from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import Final, NamedTuple

from meshrt.durable.schema.json_form import from_data, to_data
from meshrt.durable.schema.model import ANY_TEXT, Addresses, Endpoint, InvalidSchema, Schema
lazy from meshrt.durable.schema.comparison import differences
lazy from meshrt.durable.schema.renames import as_annotation

_MAX_NAME: Final = 255
"""The length of the name of a type that a client's call uses.

Limit (clients, characters): The node refuses the call.

A conflict repeats the name for each use of the type.
"""


@dataclass(repr=False)
class CallSchema:
    """The definitions that one call uses.

    Attributes:
        kind: `handler`, `keys`, `workflow`, `signal` or `stream`.
        name: The stored name of the entity type or the workflow.
        member: The stored name of the handler, or the text of the signal or the stream.
        key_type: As in `Entity`.
        endpoint: The handler, workflow, signal or stream. It is None for `keys`.
        types: The structs and sum types that the endpoint reaches.
    """

    kind: str
    name: str
    member: str = ""
    key_type: str | None = None
    endpoint: Endpoint | None = None
    types: Schema = field(default_factory=Schema)

    def to_json(self) -> str:
        """Return the JSON text, which is ASCII."""
        return json.dumps(to_data(self), separators=(",", ":"))

    @staticmethod
    def from_json(text: str) -> CallSchema:
        """Invert `to_json`. Raises `InvalidSchema` for any other text."""
        try:
            call: CallSchema = from_data(CallSchema, json.loads(text))
        except (RecursionError, ValueError) as error:
            raise InvalidSchema(f"the schema is malformed: {error}") from None
        declarations = *call.types.structs.values(), *call.types.sums.values()
        if any(len(declaration.source_name) > _MAX_NAME for declaration in declarations):
            raise InvalidSchema(f"the name of a type has more than {_MAX_NAME} characters")
        return call


class Conflict(NamedTuple):
    """The reason why a build cannot serve a call.

    Attributes:
        is_absent: Whether the build lacks the definition. Otherwise it would accept the call, but
            misread a value or return an unreadable one.
    """

    text: str
    is_absent: bool


def call_schema(
    schema: Schema, kind: str, name: str, member: str = "", signature: str = ""
) -> CallSchema | None:
    """Return the part of `schema` for a call, or None if `schema` lacks its definition.

    `signature` selects among the signals or streams with the text `member`.
    """
    key_type, endpoint = None, None
    if kind == "workflow":
        endpoint = schema.workflows.get(name)
    elif kind in ("signal", "stream"):
        member, endpoint = _address(_addresses(schema, kind), member, signature)
    elif (entity := schema.entities.get(name)) is not None:
        if kind == "keys":
            return CallSchema(kind, name, key_type=entity.key_type)
        key_type, endpoint = entity.key_type, entity.handlers.get(member)
    if endpoint is None:
        return None
    mentions = endpoint.accepts.mentions + (endpoint.returns.mentions if endpoint.returns else ())
    names = sorted(schema.reach(mentions))
    types = Schema(
        structs={name: schema.structs[name] for name in names if name in schema.structs},
        sums={name: schema.sums[name] for name in names if name in schema.sums},
    )
    return CallSchema(kind, name, member, key_type, endpoint, types)


def _addresses(schema: Schema, kind: str) -> Addresses:
    return schema.signals if kind == "signal" else schema.streams


def _address(addresses: Addresses, text: str, signature: str) -> tuple[str, Endpoint | None]:
    """Return the key that matches `text`, or else `ANY_TEXT`, and the signal or the stream."""
    typed = {key: uses[signature] for key, uses in addresses.items() if signature in uses}
    for key in sorted(typed, key=lambda key: key != text):
        # A client chooses the text. Unlike `.*` in a regex, a wildcard does not backtrack.
        if fnmatchcase(text, key.replace("[", "[[]").replace("?", "[?]")):
            return key, typed[key]
    # A schema omits a computed text if another signal has the same type.
    return ANY_TEXT, next(iter(typed.values()), None)


def conflict(call: CallSchema, build: Schema) -> Conflict | None:
    """Return the reason why `build`, which hosts `call.name`, cannot serve `call`, or None."""
    signature = call.endpoint.signature if call.endpoint else ""
    served = call_schema(build, call.kind, call.name, call.member, signature)
    if call.kind in ("signal", "stream"):
        if served is None or (served.member == ANY_TEXT and not _may_be_computed(call, build)):
            type_ = as_annotation(signature, call.types)
            return Conflict(f'the cluster has no {call.kind} "{call.member}" of type {type_}', True)
    elif served is None:
        return Conflict(f"the cluster's build has no such {call.kind}", True)
    if call.key_type != served.key_type:
        keys = call.key_type or "none", served.key_type or "none"
        return Conflict("the key is {} in this client, but {} in the cluster".format(*keys), True)
    if call.endpoint is None or served.endpoint is None:
        return None
    if signature != served.endpoint.signature:
        first = as_annotation(signature, call.types)
        second = as_annotation(served.endpoint.signature, served.types)
        text = f"the signature is {first} in this client, but {second} in the cluster"
        return Conflict(text, True)
    schemas = _as_function(call, call.endpoint), _as_function(served, served.endpoint)
    forward, backward = (
        [change.text for change in differences(*pair) if change.severity == "breaking"]
        for pair in (schemas, schemas[::-1])
    )
    if not (forward and backward):
        return None
    changes = ", and ".join(forward).replace(" Main.", " ")
    return Conflict(f"between this client's build and the cluster's, {changes}", False)


def _may_be_computed(call: CallSchema, build: Schema) -> bool:
    """Return whether either build computes the text of the signal or the stream."""
    assert call.endpoint is not None
    computed = _addresses(build, call.kind).get(ANY_TEXT, ())
    return ANY_TEXT in call.member or call.endpoint.signature in computed


def _as_function(call: CallSchema, endpoint: Endpoint) -> Schema:
    """Return a schema in which the endpoint stores nothing, because a client stores nothing."""
    functions = {f"the {call.kind}": endpoint}
    return Schema(functions=functions, structs=call.types.structs, sums=call.types.sums)
