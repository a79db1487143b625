"""The one place of a type of the library: its name, its Python classes, what it can do.

The checker, the analyses behind it, lowering and `meshc doc` all read `LIBRARY_TYPES`; so a new
type is an entry here, and its functions in `meshrt.std`. What can be taken apart (structs, sum
types) is described in `meshc.types.environment.declarations` besides. Running programs do not
import this.
"""

from __future__ import annotations

_BASIC = frozenset({"Eq", "Hash", "Display", "Debug"})
_ORDERED = _BASIC | {"Ord"}
_JSON = frozenset({"ToJson", "FromJson"})
_SUMS = frozenset({"Add", "Sub", "Mul", "Neg"})
_ARITHMETIC = _SUMS | {"Div", "Mod"}
_CURSOR = frozenset({"Iterable", "Iterator"})

SIGNATURE_TRAITS = frozenset({"Number", "Comparison", "Concat", "Data", "JsonKey"})
"""What only the library asks for: a comparison function gives a `Comparison`, `<>` joins what has
`Concat`, functions of bytes take `Data`, and a `JsonKey` can be a name in a JSON object."""


class LibraryType:
    """A type that no program defines.

    `classes` are the full names of the Python classes of its values, none where these can be of any
    class; with `has_subclasses`, also of classes below them. `parameters` are the names of its type
    parameters, as an `impl` finds them.

    `traits` are those that it has if its parameters have them, those in `SIGNATURE_TRAITS`
    included; `fixed` are those of them that the language specification names: no `impl` of a
    program may replace them.

    `is_scalar`: its values have no parts. So Python's operators compare them as Mesh does, and no
    code of the program has a say in their text or hash.

    `is_receiver`: `x.f()` may mean a function of this type where the type of `x` is a parameter;
    the running program goes by the class. To make a type one changes what `f` means in programs
    that there are.

    `unsendable` is what a value is, with its article, if it belongs to its program: it cannot go to
    another node.
    """

    # Written by hand: what dataclasses and typing would make of it takes milliseconds.
    __slots__ = (
        *("classes", "fixed", "has_subclasses", "is_receiver", "is_scalar", "name", "parameters"),
        *("traits", "unsendable"),
    )

    def __init__(
        self,
        name: str,
        classes: tuple[str, ...] = (),
        parameters: tuple[str, ...] = (),
        *,
        traits: frozenset[str] = _BASIC,
        fixed: frozenset[str] = frozenset(),
        is_scalar: bool = False,
        is_receiver: bool = False,
        has_subclasses: bool = False,
        unsendable: str = "",
    ) -> None:
        self.name = name
        self.classes = classes
        self.parameters = parameters
        self.traits = traits
        self.fixed = fixed
        self.is_scalar = is_scalar
        self.is_receiver = is_receiver
        self.has_subclasses = has_subclasses
        self.unsendable = unsendable


LIBRARY_TYPES: dict[str, LibraryType] = {
    type_.name: type_
    for type_ in (
        LibraryType(
            "String",
            ("builtins.str",),
            traits=_ORDERED | _JSON | {"Default", "Concat", "JsonKey", "Data"},
            fixed=_ORDERED | {"Default"},
            is_scalar=True,
            is_receiver=True,
        ),
        LibraryType(
            "List",
            ("meshrt.values.collections.list.List",),
            ("T",),
            traits=_ORDERED | _JSON | {"Default", "Concat", "Iterable"},
            fixed=frozenset({"Eq", "Ord", "Display", "Iterable"}),
            is_receiver=True,
        ),
        LibraryType(
            "Map",
            ("meshrt.values.collections.map.Map",),
            ("K", "V"),
            traits=_BASIC | _JSON | {"Default", "Iterable"},
            fixed=frozenset({"Display", "Iterable"}),
            is_receiver=True,
        ),
        LibraryType(
            "Set",
            ("meshrt.values.collections.set.Set",),
            ("T",),
            traits=_BASIC | {"Default", "Iterable"},
            fixed=frozenset({"Display", "Iterable"}),
            is_receiver=True,
        ),
        LibraryType(
            "Range",
            ("meshrt.values.collections.range.Range",),
            traits=_BASIC | {"Iterable"},
            fixed=frozenset({"Iterable"}),
            is_receiver=True,
        ),
        LibraryType(
            "Queue",
            ("meshrt.values.collections.queue.Queue",),
            ("T",),
            traits=_BASIC | {"Default"},
            is_receiver=True,
        ),
        LibraryType("Tuple", ("builtins.tuple",), is_receiver=True),
        LibraryType(
            "Int",
            ("builtins.int",),
            traits=_ORDERED | _JSON | _ARITHMETIC | {"Default", "Number", "Comparison"},
            fixed=_ORDERED | _ARITHMETIC | {"Default"},
            is_scalar=True,
            is_receiver=True,
        ),
        LibraryType(
            "Float",
            ("builtins.float",),
            traits=_ORDERED | _JSON | _ARITHMETIC | {"Default", "Number"},
            fixed=_ORDERED | _ARITHMETIC | {"Default"},
            is_scalar=True,
            is_receiver=True,
        ),
        LibraryType(
            "Bool",
            ("builtins.bool",),
            traits=_BASIC | _JSON | {"Default", "Not"},
            fixed=_BASIC | {"Default", "Not"},
            is_scalar=True,
            is_receiver=True,
        ),
        LibraryType(
            "Decimal",
            ("meshrt.values.decimal.Decimal",),
            traits=_ORDERED | _JSON | _SUMS | {"Number"},
            fixed=_SUMS | {"Eq", "Ord", "Display"},
            is_scalar=True,
            is_receiver=True,
        ),
        LibraryType(
            "Option",
            ("meshrt.values.Some", "meshrt.values.NoneVariant"),
            ("T",),
            traits=_ORDERED | _JSON | {"Default"},
            is_receiver=True,
        ),
        LibraryType(
            "Result",
            ("meshrt.values.Ok", "meshrt.values.Err"),
            ("T", "E"),
            traits=_ORDERED,
            is_receiver=True,
        ),
        # An iterator is no datum: it changes when it is used.
        LibraryType(
            "Iter",
            ("meshrt.values.collections.iter.Iter",),
            ("T",),
            traits=_CURSOR,
            is_receiver=True,
        ),
        LibraryType(
            "Regex",
            ("meshrt.regex.pattern.Regex",),
            is_scalar=True,
            is_receiver=True,
            unsendable="a regular expression",
        ),
        LibraryType("Atom", ("meshrt.values.Atom",), is_scalar=True),
        LibraryType(
            "Ordering",
            tuple(f"meshrt.values.{name}Variant" for name in ("Less", "Equal", "Greater")),
            traits=_ORDERED | {"Comparison"},
        ),
        LibraryType(
            "Json",
            ("builtins.str",),
            traits=_ORDERED | _JSON | {"Concat", "JsonKey", "Data"},
            is_scalar=True,
        ),
        LibraryType(
            "Bytes",
            ("builtins.bytes",),
            traits=_ORDERED | {"Data"},
            fixed=_ORDERED,
            is_scalar=True,
        ),
        LibraryType(
            "DateTime",
            ("builtins.int", "meshrt.calendar.precise_instant.PreciseInstant"),
            traits=_ORDERED | _JSON,
            is_scalar=True,
        ),
        LibraryType("Pid", ("meshrt.process.Pid",), ("M",), is_scalar=True, has_subclasses=True),
        LibraryType("Request", ("meshrt.web.http.request_parser.Request",), unsendable="a request"),
        LibraryType(
            "Response",
            ("meshrt.web.http.response.Response",),
            has_subclasses=True,
            unsendable="a response",
        ),
        LibraryType("Router", ("meshrt.web.http.routes.Router",), unsendable="a router"),
        LibraryType(
            "WsOptions",
            ("meshrt.web.websocket.options.Options",),
            unsendable="a set of WebSocket options",
        ),
        LibraryType("HttpResponse", ("meshrt.values.structs.http_response.HttpResponse",)),
        LibraryType(
            "HttpBytesResponse", ("meshrt.values.structs.http_response.HttpBytesResponse",)
        ),
        LibraryType(
            "SqliteConn",
            # The second is that of programs without processes.
            ("meshrt.sql.handle.Handle", "meshrt.sql.sqlite.database.Database"),
            unsendable="a database connection",
        ),
        LibraryType(
            "PgConn",
            ("meshrt.sql.handle.Handle",),
            has_subclasses=True,
            unsendable="a database connection",
        ),
        LibraryType("PoolHandle", ("meshrt.sql.pool.Pool",), unsendable="a database connection"),
        LibraryType("Query", ("meshrt.sql.query.Query",), unsendable="a query"),
        LibraryType("Expr", ("meshrt.sql.expression.Expression",), unsendable="an SQL expression"),
        LibraryType("Changeset", ("meshrt.sql.changeset.Changeset",), unsendable="a changeset"),
        LibraryType("FormPart", ("meshrt.values.structs.form_part.FormPart",)),
        LibraryType("BootstrapStatus", ("meshrt.values.structs.bootstrap_status.BootstrapStatus",)),
        *(
            LibraryType(name, (f"meshrt.values.structs.continuity.{name}",))
            for name in (
                *("ContinuityRecord", "ContinuityAuthorityStatus", "ContinuitySubmitDecision"),
            )
        ),
        # An iterator, a query, an SQL expression or a changeset, whichever is wanted.
        LibraryType("Ptr", traits=_CURSOR, unsendable="a pointer"),
        # A column of a loaded row.
        LibraryType("Any", traits=_BASIC | {"ToJson"}),
        # Any object of Python's.
        LibraryType("Python", unsendable="a Python object"),
        # What code gives that never gives anything.
        LibraryType("Never"),
    )
}


def traits_of(name: str) -> list[str]:
    """What a program can ask of values of the type of that name, for readers; nothing if there is
    none, only a module."""
    type_ = LIBRARY_TYPES.get(name)
    return sorted(type_.traits - SIGNATURE_TRAITS) if type_ is not None else []
