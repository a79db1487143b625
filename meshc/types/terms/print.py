"""Type printer for diagnostics, documentation and signature comparison between nodes.

Examples: `Int`, `Option<Int>`, `Map<String, Int>`, `(Int, String)`, `(Int, Int) -> Bool`, `()`. An
unknown type prints as `?`. A struct type that comes from a literal or from another module is
qualified (`Main.Rgb`). A service's pid prints as `Pid<Till>`, except in signatures for other nodes.
Those signatures, and all other canonical forms, contain the stored names of types.
"""

from collections.abc import Callable, Mapping, Sequence

from meshc.types.terms.term import (
    ERROR,
    Scheme,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    free_variables,
    instance_of,
    message_of,
    monotype,
    prune,
    without_instance,
)

_MAX_LENGTH = 400
"""The length of a type in a message of the compiler.

Limit (language, characters): The rest of the type is omitted.

Inferred types can be exponentially larger than the program.
"""

_MAX_SIGNATURE_LENGTH = 100_000

_Name = Callable[[TCon], str]


def show(type_: Type) -> str:
    """Format a type for a diagnostic."""
    return _Printer(_display_name, {}).text(type_)


def show_pair(first: Type, second: Type) -> tuple[str, str]:
    """Format two different types, with qualified names if they would otherwise look the same."""
    texts = show(first), show(second)
    if texts[0] == texts[1]:
        return _Printer(_full_name, {}).text(first), _Printer(_full_name, {}).text(second)
    return texts


def show_annotation(type_: Type) -> str:
    """Format a type in the syntax of annotations, with `…` for the parts that are unknown."""
    type_ = prune(type_)
    if isinstance(type_, TFun):
        return f"Fun{show_annotation(TTuple(type_.params))} -> {show_annotation(type_.result)}"
    if isinstance(type_, TTuple):
        return f"({', '.join(map(show_annotation, type_.items))})"
    if isinstance(type_, TVar) or type_ is ERROR:
        return "…"
    type_ = without_instance(type_)
    args = ", ".join(map(show_annotation, type_.args))
    return f"{type_.name}<{args}>" if args else type_.name


def show_inside(part: Type, container: Type) -> tuple[str, str]:
    """Format a type and a type that contains it, with letters for variables: `A`, `List<A>`."""
    printer = _Printer(_display_name, _letters(TTuple((part, container)), ()))
    return printer.text(part), printer.text(container)


def show_scheme(scheme: Scheme | Type, *, qualified: bool = False) -> str:
    """Format a type scheme, with letters for its variables: `(A, A) -> Bool where A: Eq`.

    If `qualified` is true, every project type and service includes its module.
    """
    name = _full_name if qualified else _display_name
    if not isinstance(scheme, Scheme):
        return _Printer(name, {}).text(scheme)
    names = _letters(scheme.type, scheme.variables)
    printer = _Printer(name, names)
    return printer.text(scheme.type) + _requirements(scheme, printer.text)


def bound_kinds(scheme: Scheme | Type) -> list[str]:
    """Describe the bounds of a scheme for a fingerprint, including those that are not printed."""
    if not isinstance(scheme, Scheme):
        return []
    return [
        f"{scheme.variables.index(variable)} {getattr(bound, 'trait', type(bound).__name__)}"
        f" {getattr(bound, 'by_class', False)}"
        for variable, bound in scheme.bounds
    ]


def show_header(names: Sequence[str], scheme: Scheme | Type) -> str:
    """Format a function type with parameter names: `(a :: A, n :: Int) -> Bool where A: Eq`."""
    type_ = monotype(scheme)
    if not isinstance(type_, TFun):
        return show_scheme(scheme)
    variables = scheme.variables if isinstance(scheme, Scheme) else ()
    text = _Printer(_display_name, _letters(type_, variables)).text
    listing = ", ".join(
        f"{name} :: {text(part)}" for name, part in zip(names, type_.params, strict=True)
    )
    return f"({listing}) -> {text(type_.result)}{_requirements(scheme, text)}"


def _requirements(scheme: Scheme | Type, text: Callable[[Type], str]) -> str:
    """Format the bounds of a scheme, and its message type as a comment, which has no syntax."""
    bounds = scheme.bounds if isinstance(scheme, Scheme) else ()
    required = ", ".join(filter(None, [bound.text(text(part), text) for part, bound in bounds]))
    message = message_of(scheme)
    comment = "" if message is None else f"  # message type: {text(message)}"
    return (f" where {required}" if required else "") + comment


def show_signature(scheme: Scheme | Type) -> str:
    """Format a parameter list canonically, for comparison between nodes: `(String, Main.Rgb)`.

    Project types are always qualified, and variables are named in order of appearance.
    """
    type_ = monotype(scheme)
    if not isinstance(type_, TFun):
        return "()"
    names = _letters(TTuple(type_.params), ())
    printer = _Printer(_stored_name, names, is_signature=True)
    return "(" + ", ".join(printer.text(parameter) for parameter in type_.params) + ")"


def show_result(scheme: Scheme | Type) -> str:
    """Format a function's result type canonically, like `show_signature`."""
    type_ = monotype(scheme)
    if not isinstance(type_, TFun):
        return ""
    names = _letters(TTuple((*type_.params, type_.result)), ())
    return _Printer(_stored_name, names, is_signature=True).text(type_.result)


def show_stored(type_: Type) -> str:
    """Format the type of an entity's state canonically, as the store records it."""
    return _Printer(_stored_name, {}, is_signature=True).text(type_)


def show_identity(type_: Type, variables: Mapping[TVar, str]) -> str:
    """Format the type that identifies a name or group, with the given strings as variables."""
    return _Printer(_stored_name, dict(variables), is_signature=True).text(type_)


def show_handler(client: Scheme | Type, *, replies: bool, is_keyless: bool = False) -> str:
    """Format a service handler's signature: `(Int) -> Bool`, or `(Int)` if it does not reply.

    `client` is the type of the client function, whose first parameter is the pid or the key
    unless `is_keyless` is true.
    """
    type_ = monotype(client)
    assert isinstance(type_, TFun)
    handled = type_ if is_keyless else TFun(type_.params[1:], type_.result)
    return show_signature(handled) + (f" -> {show_result(handled)}" if replies else "")


def show_parts(variables: tuple[TVar, ...], parts: Mapping[str, Type]) -> str:
    """Format a struct's or variant's fields canonically: `cents: Int, item: String`.

    Nodes compare this string. Fields are sorted by name, and variables are named in declaration
    order.
    """
    names = sorted(parts)
    printer = _part_printer(variables, [parts[name] for name in names])
    return ", ".join(f"{name}: {printer.text(parts[name])}" for name in names)


def show_part(variables: tuple[TVar, ...], type_: Type) -> str:
    """Format the type of a single field canonically, like `show_parts`."""
    return _part_printer(variables, [type_]).text(type_)


def _part_printer(variables: tuple[TVar, ...], types: list[Type]) -> _Printer:
    return _Printer(_stored_name, _letters(TTuple((*variables, *types)), ()), is_signature=True)


def _letters(type_: Type, more: tuple[TVar, ...]) -> dict[TVar, str]:
    variables = dict.fromkeys([*free_variables([type_]), *more])
    return {
        variable: chr(ord("A") + at) if at < 26 else f"T{at}"
        for at, variable in enumerate(variables)
    }


def _display_name(con: TCon) -> str:
    return f"{con.module}.{con.name}" if con.qualified and con.module else con.name


def _full_name(con: TCon) -> str:
    return f"{con.module}.{con.name}" if con.module else con.name


def _stored_name(con: TCon) -> str:
    if con.module is None:
        return con.name
    assert con.stored_name, f"`{con.name}` was not created from its declaration"
    return con.stored_name


class _Printer:
    def __init__(
        self, name: _Name, letters: dict[TVar, str], *, is_signature: bool = False
    ) -> None:
        self._name = name
        self._letters = letters
        self._is_signature = is_signature
        self._limit = _MAX_SIGNATURE_LENGTH if is_signature else _MAX_LENGTH

    def text(self, type_: Type) -> str:
        pieces: list[str] = []
        length = 0
        stack: list[Type | str] = [type_]
        while stack:
            top = stack.pop()
            if isinstance(top, str):
                pieces.append(top)
                length += len(top)
                if length > self._limit:
                    pieces.append("…")
                    break
                continue
            stack.extend(reversed(self._parts(prune(top))))
        return "".join(pieces)

    def _parts(self, type_: Type) -> list[Type | str]:
        """Expand one level of a type into literal strings and the subtypes between them."""
        if isinstance(type_, TVar):
            return [self._letters.get(type_, "?" if self._is_signature else type_.name or "?")]
        if isinstance(type_, TCon):
            if type_ is ERROR:
                return ["?"]
            if type_.services and not self._is_signature:
                names, args = (
                    " | ".join(sorted(map(self._name, type_.services))),
                    instance_of(type_),
                )
                return [f"Pid<{names}<", *_commas(args), ">>"] if args else [f"Pid<{names}>"]
            name, type_ = self._name(type_), without_instance(type_)
            return [name, "<", *_commas(type_.args), ">"] if type_.args else [name]
        if isinstance(type_, TTuple):
            return ["(", *_commas(type_.items), ")"]
        return ["(", *_commas(type_.params), ") -> ", type_.result]


def _commas(types: tuple[Type, ...]) -> list[Type | str]:
    parts: list[Type | str] = []
    for at, type_ in enumerate(types):
        if at:
            parts.append(", ")
        parts.append(type_)
    return parts
