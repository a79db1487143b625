"""The schema of a build: the definitions on which stored data and other nodes depend.

Every dict is keyed by stored names. The compiler prints signatures, wire names and keys with the
functions that generate code, so two of them are equal exactly if the runtime treats them as equal.

No code modifies a definition. The classes are nevertheless not frozen, because every program with
an entity imports them, and each generated method slows that down.
"""

import hashlib
import json
from collections.abc import Iterable
from dataclasses import dataclass, field, fields
from typing import Final, NamedTuple

from meshrt.durable.schema.json_form import LOCAL, from_data, to_data

FORMAT: Final = 1
"""The version of the JSON form. It changes only if older releases would misread a schema."""

ANY_TEXT: Final = "*"
"""The placeholder for a computed part in the text of a name, group or signal."""


class InvalidSchema(Exception):
    """A string is not a schema that this release can read. The message states the reason."""


class Place(NamedTuple):
    """A position in a source file."""

    path: str
    line: int
    column: int


class Creation(NamedTuple):
    """Code that creates a struct without unknown fields. `kind` is a noun, such as `literal`."""

    place: Place
    kind: str


@dataclass(repr=False)
class Type:
    """A type expression. Its size is bounded even if the type is exponentially large as a tree.

    Attributes:
        text: The canonical text, such as `Map<String, Main.Item>`.
        mentions: The structs and sum types that occur in it.
        keys: Those of `mentions` that occur in a key of a map or in a member of a set.
    """

    text: str = ""
    mentions: tuple[str, ...] = ()
    keys: tuple[str, ...] = ()


@dataclass(repr=False)
class Constant:
    """A default value, in a form that depends on neither formatting nor source names.

    Attributes:
        label: The text of a scalar, the name of a struct, variant or function, or the brackets of
            a collection.
        parts: The items or arguments.
        fields: For a struct, the values of the fields that the literal does not omit.
    """

    label: str
    parts: tuple[Constant, ...] = ()
    fields: dict[str, Constant] | None = None


@dataclass(repr=False, kw_only=True)
class Definition:
    """The attributes that all parts of a schema share.

    Attributes:
        source_name: The name in the source, which has its module if the definition is top-level.
        explicit_name: The argument of `@stored`, or "" if there is no such attribute.
        index: The position of a field, a variant or a handler among its siblings.
        place: The position in the source. Only `meshc compat` sets it.
    """

    source_name: str = ""
    explicit_name: str = ""
    index: int = 0
    place: Place | None = field(default=None, compare=False, metadata=LOCAL)

    @property
    def stored_name(self) -> str:
        """The argument of `@stored` with which another build refers to this definition."""
        return self.explicit_name or self.source_name


@dataclass(repr=False, kw_only=True)
class Field(Definition):
    """A field of a struct. `key` is its serialized name. A required one has no `default`."""

    type: Type
    key: str
    default: Constant | None = None


@dataclass(repr=False, kw_only=True)
class Struct(Definition):
    """A struct. `wire_name` includes the digest of the required fields: `Main.Item#x0Zq-a`.

    `creations` has the code whose values can replace those in a state. Only `meshc compat` sets it,
    and uses None for a running build whose source it does not have.
    """

    wire_name: str
    fields: dict[str, Field] = field(default_factory=dict)
    creations: tuple[Creation, ...] | None = field(default=(), compare=False, metadata=LOCAL)


@dataclass(repr=False, kw_only=True)
class Endpoint(Definition):
    """A definition that accepts values by position, such as a handler, a workflow or a signal.

    Attributes:
        signature: The printed types, on which the writer and the reader of a value must agree.
        accepts: The types of the parameters, or the type of the messages or states.
        returns: The type of the result, or None if there is no reply.
        parameters: The name of each parameter, or "" if it has none.
        is_used: False for a function or actor that is not known to be started by other nodes.
    """

    signature: str
    accepts: Type = field(default_factory=Type)
    returns: Type | None = None
    parameters: tuple[str, ...] = ()
    is_used: bool = True


@dataclass(repr=False, kw_only=True)
class Variant(Endpoint):
    """A variant. `wire_name` includes the digest of its payload: `Paid#x0Zq-a`."""

    wire_name: str


@dataclass(repr=False, kw_only=True)
class Sum(Definition):
    """A sum type."""

    variants: dict[str, Variant] = field(default_factory=dict)


@dataclass(repr=False, kw_only=True)
class Sharding:
    """The types that the keys of a sharded service take to another build.

    Attributes:
        message: The messages of the `receive` block, or None if there is no such block.
        upgrades: The former states that `upgrade` converts.
        discards: Whether a key with an unreadable state starts again from `init`.
    """

    key: Endpoint
    state: Endpoint
    message: Endpoint | None
    upgrades: tuple[Endpoint, ...]
    discards: bool


@dataclass(repr=False, kw_only=True)
class Service(Definition):
    """A service. `handlers` is keyed by the names in requests, such as `add_item`."""

    handlers: dict[str, Endpoint] = field(default_factory=dict)
    sharded: Sharding | None = field(default=None, metadata=LOCAL)


@dataclass(repr=False)
class ViewSchema:
    """The view of an entity type: the name of its relation, and the digest of its definition.

    `columns` has the digest of each column by its name, and `types` its type. The schemas of 0.6.0
    have no types.
    """

    name: str
    digest: str
    columns: dict[str, str] = field(default_factory=dict)
    types: dict[str, str] = field(default_factory=dict)


@dataclass(repr=False, kw_only=True)
class Entity(Service):
    """An entity type.

    Attributes:
        key_type: `String`, `Int`, or None for a type with a single instance.
        state: The state. Its signature is the `state_type` of the stored rows.
        upgrades: The former states that `upgrade` converts, by their signatures.
    """

    key_type: str | None = None
    state: Endpoint
    upgrades: dict[str, Endpoint] = field(default_factory=dict)
    view: ViewSchema | None = None


Addresses = dict[str, dict[str, Endpoint]]
"""The uses of typed names, groups, signals or streams, by their text and their signature."""


@dataclass(repr=False, kw_only=True)
class Schema:
    """The schema of a build or of one module.

    The members from `services` on do not affect stored data. Only `meshc compat` sets them, and
    they are not serialized.

    Attributes:
        structs, sums: The types that the other members reach.
        watches: The watches of each entity type and sharded service, by their names in requests.
        functions: The functions and actors, by descriptions such as `function price/1`.
        closures: The closures that may be sent, by digest. Each accepts its captures too.
    """

    entities: dict[str, Entity] = field(default_factory=dict)
    workflows: dict[str, Endpoint] = field(default_factory=dict)
    steps: dict[str, Endpoint] = field(default_factory=dict)
    signals: Addresses = field(default_factory=dict)
    streams: Addresses = field(default_factory=dict)
    structs: dict[str, Struct] = field(default_factory=dict)
    sums: dict[str, Sum] = field(default_factory=dict)
    services: dict[str, Service] = field(default_factory=dict, metadata=LOCAL)
    watches: dict[str, dict[str, Endpoint]] = field(default_factory=dict, metadata=LOCAL)
    functions: dict[str, Endpoint] = field(default_factory=dict, metadata=LOCAL)
    closures: dict[str, Endpoint] = field(default_factory=dict, metadata=LOCAL)
    names: Addresses = field(default_factory=dict, metadata=LOCAL)
    groups: Addresses = field(default_factory=dict, metadata=LOCAL)

    def declaration(self, name: str) -> Struct | Sum | None:
        """Return the struct or sum type with the stored name `name`, or None."""
        return self.structs.get(name) or self.sums.get(name)

    def reach(self, names: Iterable[str]) -> set[str]:
        """Return the types that values of the types `names` can contain."""
        pending, reached = list(names), set()
        while pending:
            name = pending.pop()
            if name not in reached and (declaration := self.declaration(name)):
                reached.add(name)
                pending += [m for part in member_types(declaration).values() for m in part.mentions]
        return reached

    def state_structs(self) -> set[str]:
        """Return the structs that the state of an entity or of a sharded key can contain."""
        owners = [*self.entities.values(), *(service.sharded for service in self.services.values())]
        names = (name for owner in owners if owner for name in owner.state.accepts.mentions)
        return self.reach(names) & self.structs.keys()

    def wire_names(self, type_: Type) -> set[str]:
        """Return the wire names of the structs and variants that values of a type can contain."""
        names = self.reach(type_.mentions)
        structs = {struct.wire_name for name, struct in self.structs.items() if name in names}
        sums = (sum_ for name, sum_ in self.sums.items() if name in names)
        return structs | {variant.wire_name for sum_ in sums for variant in sum_.variants.values()}

    def to_json(self) -> str:
        """Return the canonical JSON text, which is ASCII."""
        data = {"format": FORMAT, **to_data(self)}
        return json.dumps(data, sort_keys=True, separators=(",", ":"))

    @staticmethod
    def from_json(text: str) -> Schema:
        """Invert `to_json`. Raises `InvalidSchema` for any other text."""
        try:
            data = json.loads(text)
            version = data.get("format") if isinstance(data, dict) else None
            if version.__class__ is not int:
                raise InvalidSchema("the schema has no format version")
            if version != FORMAT:
                raise InvalidSchema(
                    f"the schema has format {version}, but this release of Mesh reads {FORMAT}"
                )
            schema: Schema = from_data(Schema, data)
        except RecursionError:
            raise InvalidSchema("the schema is nested too deeply") from None
        except ValueError as error:
            raise InvalidSchema(f"the schema is malformed: {error}") from None
        return schema

    @property
    def digest(self) -> str:
        """A hash of `to_json()`, as 32 hexadecimal digits. Each access serializes the schema."""
        return hashlib.sha256(self.to_json().encode()).hexdigest()[:32]


def member_types(declaration: Struct | Sum) -> dict[str, Type]:
    """Return the type of each field, or the payload of each variant."""
    if isinstance(declaration, Struct):
        return {name: field.type for name, field in declaration.fields.items()}
    return {name: variant.accepts for name, variant in declaration.variants.items()}


def merge(schemas: Iterable[Schema]) -> Schema:
    """Return the schema of the modules that have `schemas`. A later definition of a name wins."""
    merged = Schema()
    for schema in schemas:
        for member in fields(Schema):
            target, source = getattr(merged, member.name), getattr(schema, member.name)
            if member.name in ("signals", "streams", "names", "groups"):
                source = {text: uses | target.get(text, {}) for text, uses in source.items()}
            target.update(source)
    for addresses in (merged.signals, merged.streams, merged.names, merged.groups):
        # A module that only uses an address does not know the text that another module passes.
        unnamed = addresses.pop(ANY_TEXT, {})
        named = {signature for uses in addresses.values() for signature in uses}
        if rest := {signature: use for signature, use in unnamed.items() if signature not in named}:
            addresses[ANY_TEXT] = rest
    return merged
