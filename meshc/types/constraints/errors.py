"""Labels and suggestions for type errors. `solver.Context` reports the errors."""

from collections.abc import Sequence
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.diagnostics.suggest import change
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.terms.print import show, show_annotation
from meshc.types.terms.service_pids import erase_services, service_pids
from meshc.types.terms.term import (
    UNINHABITED,
    TCon,
    TFun,
    TTuple,
    TVar,
    Type,
    all_subterms,
    built_in_name,
    free_variables,
    instance_of,
    prune,
)
from meshc.types.terms.unify import Failure

START_HELP = "a function that returns a pid already starts a process: call it without `spawn`"
WATCH_HELP = "a `Watch` does not contain its value; read the current one with `Watch.get(…)`"
MISMATCH_CODES = ("E0001", "E0002", "E0006")
"""The errors for a value whose type does not fit its use."""


class Origin(NamedTuple):
    """The source of an expected type, shown as a secondary label on a type mismatch.

    `{}` in `text` is replaced by the printed type. `suggestions` holds help lines specific to this
    origin.
    """

    span: Span
    text: str
    type: Type
    suggestions: Sequence[str] = ()

    def label(self) -> Label:
        return type_label(self.span, self.text, self.type)


def type_label(span: Span, text: str, type_: Type) -> Label:
    """Create a secondary label, replacing `{}` in `text` with the printed type."""
    return Label(span, text.format(show(type_)))


def infinite_type_help(failure: Failure) -> str:
    """Return the help for a type variable that occurs in the type that it must equal."""
    pids = (part for part in all_subterms([failure.right]) if built_in_name(part) == "Pid")
    if prune(failure.left) not in free_variables(pids):
        return "a value's type cannot contain itself"
    return (
        "a message can contain a pid for its own type only if that type has a name; define a sum "
        "type, as in `type Message do Ping(Int, Pid<Message>) end`"
    )


def count(number: int, noun: str) -> str:
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def hiding_note(module: str, name: str) -> str:
    """Return the note that the type `name` of `module` hides a built-in type."""
    return (
        f"`{name}` of module `{module}` hides the built-in `{name}`, which is a different type; "
        "rename it to use both"
    )


def hiding_notes(type_: Type, *built_in_names: str) -> list[str]:
    """Return a note if `type_` is a project's type with the name of one of these built-in types."""
    con = prune(type_)
    if isinstance(con, TCon) and con.module is not None and con.name in built_in_names:
        return [hiding_note(con.module, con.name)]
    return []


def mismatch_notes(failure: Failure) -> list[str]:
    """Return a note if unification failed for a built-in type and a type that hides it."""
    types = prune(failure.left), prune(failure.right)
    names = [type_.built_in for type_ in types if isinstance(type_, TCon)]
    return [note for type_ in types for note in hiding_notes(type_, *names)]


def instance_notes(*types: Type) -> list[str]:
    """Explain how the first generic service in `types` gets its type arguments."""
    for pid in filter(instance_of, service_pids(TTuple(types))):
        (service,) = pid.services
        name = service.name
        notes = [
            f"each `{name}.start` has its own types, and all uses of its pid must agree on them"
        ]
        if service.pid is not None:
            notes.append(
                f"unless it declares its type parameters, as in `service {name}<T>`, the whole "
                f"program shares one set of types for the pids of `{name}` that pass through a "
                "`Pid`, a name or a supervisor, and for all of them if the service calls itself "
                "or passes on `self()`"
            )
        return notes
    return []


def arity_help(source: Source, expected: TFun, argument: tree.Node | None) -> str | None:
    """Return help for a function that takes separate parameters instead of a tuple, or vice
    versa.
    """
    tuple_ = prune(expected.params[0]) if len(expected.params) == 1 else None
    parts = len(tuple_.items) if isinstance(tuple_, TTuple) else 0
    if isinstance(argument, tree.Name) and parts:
        names = ", ".join("abcdefgh"[:parts])
        return f"destructure the tuple: `fn (({names})) -> {argument.name}({names}) end`"
    if not isinstance(argument, tree.Closure):
        return None
    patterns: Sequence[tree.Node] = [param.pattern for param in argument.clauses[0].params]
    if len(patterns) == parts:
        names = _join_source_text(source, patterns)
        return f"the function receives a single tuple: write `fn (({names})) -> …`"
    if len(patterns) == 1 and isinstance(patterns[0], tree.PTuple):
        patterns = patterns[0].items
        if len(patterns) == len(expected.params):
            names = _join_source_text(source, patterns)
            return f"the function receives separate arguments: write `fn {names} -> …`"
    return None


def _join_source_text(source: Source, nodes: Sequence[tree.Node]) -> str:
    return ", ".join(source.text[node.span.start : node.span.end] for node in nodes)


def service_help(
    failure: Failure, actual: Type, source_text: str, annotation: str | None
) -> list[str]:
    """Return help if unification failed for pids of different services.

    Args:
        failure: The unification failure.
        actual: The type of the rejected expression.
        source_text: The source text of that expression.
        annotation: Advice on annotating the declaration that receives the value. The default is to
            annotate the value itself.
    """
    left, right = failure.left, failure.right
    if not (
        isinstance(left, TCon) and isinstance(right, TCon) and left.services and right.services
    ):
        return []
    if annotation is None:
        value = "…" if "\n" in source_text else source_text
        annotation = f"bind the value first: `let value :: {pid_annotation(actual)} = {value}`"
    return [
        (
            "these pids belong to different services; pass the pid of the expected service, or, "
            f"to skip this check, {annotation}"
        )
    ]


def pid_annotation(type_: Type) -> str:
    """Format an annotation for `type_` that accepts the pids of every service."""
    is_abbreviated = show(type_).endswith("…")
    return "…" if is_abbreviated else show_annotation(erase_services(type_))


def number_help(expected: Type, text: str) -> list[str]:
    """Return help on rewriting the number literal `text` as a literal of the `expected` type."""
    integer_part, dot, fraction = text.removeprefix("-").replace("_", "").partition(".")
    type_ = prune(expected)
    if not integer_part.isdecimal() or not isinstance(type_, TCon):
        return []
    if type_.built_in == "Float" and not dot:
        return [change(f"write `{text}.0`", f"{text}.0")]
    if type_.built_in == "Int" and fraction and not fraction.strip("0"):
        return [change(f"write `{text.partition('.')[0]}`", text.partition(".")[0])]
    return []


READ_DECIMAL = (
    "parse a Decimal from a string with `String.to_decimal(text)`, which returns an Option"
)
UNWRAP = change("unwrap the value with `case`, `?` or `unwrap_or(…)`", "{}?")
"""Help for an Option or Result that is used without being unwrapped."""


def conversion_help(expected: Type, actual: Type) -> list[str]:
    """Return help on converting a value of type `actual` to type `expected`."""
    expected, actual = prune(expected), prune(actual)
    if isinstance(expected, TTuple) and not expected.items:
        return ["to discard the value, add `()` on the next line"]
    if not isinstance(expected, TCon):
        return []
    if isinstance(actual, TTuple) and not actual.items:
        return ["this evaluates to `()`, as do `println`, loops, and `if` without `else`"]
    if expected.built_in == "Option" and expected.args and _alike(expected.args[0], actual):
        return [change("wrap the value in `Some(...)`", "Some({})")]
    if expected.built_in == "Result" and expected.args and _alike(expected.args[0], actual):
        return [change("wrap the value in `Ok(...)`", "Ok({})")]
    if not isinstance(actual, TCon):
        return []
    match expected.built_in, actual.built_in:
        case _, "Option" | "Result" if actual.args and _alike(expected, actual.args[0]):
            return [UNWRAP]
        case "Float", "Int":
            return [change("use Float conversion: `Int.to_float(n)`", "Int.to_float({})")]
        case "Decimal", "Int":
            return [change("convert the Int: `Decimal.from(n)`", "Decimal.from({})")]
        case "Decimal", "Float" | "String":
            return [READ_DECIMAL]
        case "Int", "Float":
            return [change("use Int conversion: `Float.to_int(x)`", "Float.to_int({})")]
        case "Pid", "Pid" if actual.args and prune(actual.args[0]) is UNINHABITED:
            return [START_HELP]
        case "List", "Map" | "Set" | "Range":
            return [
                f"use `{actual.name}.to_list`, or annotate a parameter that `for` iterates over"
            ]
        case "List", "Iter":
            return [change("collect it into a list: `List.collect(…)`", "List.collect({})")]
        case "String", "Regex":
            return ["use a `Regex` function, such as `Regex.split(rx, text)` or `Regex.replace(…)`"]
        case "String", "Int" | "Float" | "Bool":
            return [change('use `to_string()`, or interpolation: `"${…}"`', "({}).to_string()")]
        case "String", _:
            return [change('use interpolation: `"${…}"`', '"${{}}"')]
        case "Bool", _:
            return ["use a boolean expression, such as a comparison"]
    return []


def _alike(left: Type, right: Type) -> bool:
    """Return whether two types have the same head constructor, or either is unknown."""
    left, right = prune(left), prune(right)
    if isinstance(left, TVar) or isinstance(right, TVar):
        return True
    if isinstance(left, TCon) and isinstance(right, TCon):
        return (left.module, left.name) == (right.module, right.name)
    return type(left) is type(right)
