"""Reporting what is wrong with types.

Rules say themselves what the labels point at. After a report, the type of the faulty expression
is `ERROR`, which agrees with everything, so that one mistake is reported once.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Diagnostic, Fix, Label
from meshc.diagnostics.suggest import change
from meshc.source import Source
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.origins import Origins
from meshc.types.terms.print import show, show_inside, show_pair
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type, prune
from meshc.types.terms.unify import Failure

_LOADED = TCon("Any")
"""The type of what is in a row that `Repo.preload` gives."""


class Reports:
    """The diagnostics of one module. On `garbled_lines` a keyword is misspelt, which has been
    reported: the names there mean nothing."""

    def __init__(self, source: Source, origins: Origins) -> None:
        self.source = source
        self.origins = origins
        self.diagnostics: list[Diagnostic] = []
        self.errors = 0
        self.garbled_lines: set[int] = set()
        self._reported: set[tuple[str, str, Span | None]] = set()

    def error(
        self,
        code: str,
        message: str,
        span: Span,
        *,
        label: str = "",
        labels: Iterable[Label] = (),
        helps: Iterable[str] = (),
        notes: Iterable[str] = (),
        fix: str | None = None,
        fixes: Iterable[Fix] = (),
        warning: bool = False,
        everywhere: bool = False,
    ) -> None:
        """Report something once: at each place, or in the whole module if it is the same
        mistake `everywhere`."""
        key = (code, message, None if everywhere else span)
        if key in self._reported:
            self.errors += everywhere
            return
        self._reported.add(key)
        if not warning:
            self.errors += 1
        self.diagnostics.append(
            Diagnostic(
                code,
                message,
                self.source,
                span,
                label,
                list(labels),
                list(notes),
                list(helps),
                "warning" if warning else "error",
                fix,
                list(fixes),
            )
        )

    def mismatch(
        self,
        failure: Failure,
        expected: Type,
        found: Type,
        span: Span,
        label: str = "",
        labels: Iterable[Label] = (),
        helps: Iterable[str] | None = None,
    ) -> None:
        """Report why `expected` and `found` do not unify: E0001, E0002 or E0003. In `label`,
        `{expected}` and `{found}` stand for the printed types. `helps` is the advice for a
        mismatch where turning one type into the other is not what helps."""
        wanted, got = show_pair(expected, found)
        if failure.kind != "infinite":
            labels = self.origins.labels(failure, found, span, list(labels))
        if failure.kind == "infinite":
            part, whole = show_inside(failure.left, failure.right)
            self.error(
                "E0002",
                f"infinite type: {part} occurs in {whole}",
                span,
                label="recursive type here",
                labels=labels,
                helps=["a value's type cannot contain itself"],
                fix="a value's type cannot contain itself",
            )
            return
        text = label.format(expected=wanted, found=got) if label else f"this has type {got}"
        if failure.kind == "arity":
            left, right = prune(failure.left), prune(failure.right)
            assert isinstance(left, TFun) and isinstance(right, TFun)
            help_ = _arity_advice(self.source, left, self.origins.expression(span))
            help_ = help_ or f"a function of type {wanted} is needed here"
            self.error(
                "E0003",
                f"expected {count(len(left.params), 'argument')}, found {len(right.params)}",
                span,
                label=text,
                labels=labels,
                helps=[help_],
                fix=help_,
            )
            return
        advice = list(helps) if helps is not None else self.advice(expected, found, span)
        if _LOADED in (prune(failure.left), prune(failure.right)):
            advice = [
                "a row with others loaded inside has values of several types: where it is a parameter, "
                "write `row :: Map<String, Any>`"
            ]
        self.error(
            "E0001",
            f"expected {wanted}, found {got}",
            span,
            label=text,
            labels=labels,
            helps=advice,
            fix=advice[0] if advice else None,
        )

    def advice(self, expected: Type, found: Type, span: Span) -> list[str]:
        """What may turn the value at `span` into an `expected` one."""
        written = self.source.text[span.start : span.end]
        return number_advice(expected, written) or _conversion_advice(expected, found)

    def unavailable(self, what: str, span: Span, instead: str = "") -> None:
        """P0002: a construct that this version does not compile."""
        self.error(
            "P0002",
            f"{what} are not part of this version of meshc",
            span,
            label="not supported",
            helps=[instead] if instead else [],
        )


class Origin(NamedTuple):
    """A place that a type came from, to be shown in case of a clash; `{}` in `text` stands
    for the printed type. `advice` is what helps then, if it is anything special."""

    span: Span
    text: str
    type: Type
    advice: Sequence[str] = ()

    def label(self) -> Label:
        return labelled(self.span, self.text, self.type)


def labelled(span: Span, text: str, type_: Type) -> Label:
    """A second label; `{}` in `text` stands for the printed type."""
    return Label(span, text.format(show(type_)))


def count(number: int, noun: str) -> str:
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def _arity_advice(source: Source, expected: TFun, found: tree.Node | None) -> str | None:
    """What helps when a function takes the parts of a tuple where it is given the tuple, or the
    other way round."""
    tuple_ = prune(expected.params[0]) if len(expected.params) == 1 else None
    parts = len(tuple_.items) if isinstance(tuple_, TTuple) else 0
    if isinstance(found, tree.Name) and parts:
        names = ", ".join("abcdefgh"[:parts])
        return f"take the tuple apart: `fn (({names})) -> {found.name}({names}) end`"
    if not isinstance(found, tree.Closure):
        return None
    patterns: Sequence[tree.Node] = [param.pattern for param in found.clauses[0].params]
    if len(patterns) == parts:
        names = _listed(source, patterns)
        return f"the argument is one tuple: write `fn (({names})) -> …`"
    if len(patterns) == 1 and isinstance(patterns[0], tree.PTuple):
        patterns = patterns[0].items
        if len(patterns) == len(expected.params):
            names = _listed(source, patterns)
            return f"the arguments are no tuple: write `fn {names} -> …`"
    return None


def _listed(source: Source, nodes: Sequence[tree.Node]) -> str:
    return ", ".join(source.text[node.span.start : node.span.end] for node in nodes)


def number_advice(expected: Type, text: str) -> list[str]:
    """How a number that is written as `text` is written as one of the `expected` type."""
    whole, dot, fraction = text.removeprefix("-").replace("_", "").partition(".")
    type_ = prune(expected)
    if not whole.isdecimal() or not isinstance(type_, TCon):
        return []
    if type_.name == "Float" and not dot:
        return [change(f"write `{text}.0`", f"{text}.0")]
    if type_.name == "Int" and fraction and not fraction.strip("0"):
        return [change(f"write `{text.partition('.')[0]}`", text.partition(".")[0])]
    return []


READ_DECIMAL = "a Decimal is read from a text: `String.to_decimal(text)` gives an Option"
TAKE_OUT = change("take the value out with `case`, with `?`, or with `unwrap_or(…)`", "{}?")
"""Advice where an Option or a Result is in the place of the value in it."""


def _conversion_advice(expected: Type, found: Type) -> list[str]:
    """What may turn a `found` value into an `expected` one."""
    expected, found = prune(expected), prune(found)
    if isinstance(expected, TTuple) and not expected.items:
        return ["where no value is needed, write `()` on a line after it"]
    if not isinstance(expected, TCon):
        return []
    if isinstance(found, TTuple) and not found.items:
        return ["this gives no value: `println`, loops, and an `if` without `else` have none"]
    if expected.name == "Option" and expected.args and _alike(expected.args[0], found):
        return [change("wrap the value in `Some(...)`", "Some({})")]
    if expected.name == "Result" and expected.args and _alike(expected.args[0], found):
        return [change("wrap the value in `Ok(...)`", "Ok({})")]
    if not isinstance(found, TCon):
        return []
    match expected.name, found.name:
        case _, "Option" | "Result" if found.args and _alike(expected, found.args[0]):
            return [TAKE_OUT]
        case "Float", "Int":
            return [change("use Float conversion: `Int.to_float(n)`", "Int.to_float({})")]
        case "Decimal", "Int":
            return [change("convert the Int: `Decimal.from(n)`", "Decimal.from({})")]
        case "Decimal", "Float" | "String":
            return [READ_DECIMAL]
        case "Int", "Float":
            return [change("use Int conversion: `Float.to_int(x)`", "Float.to_int({})")]
        case "List", "Iter":
            return [change("make a list of it: `List.collect(…)`", "List.collect({})")]
        case "String", "Regex":
            return ["a function of `Regex` takes it: `Regex.split(rx, text)`, `Regex.replace(…)`"]
        case "String", "Int" | "Float" | "Bool":
            return [change('use `to_string()`, or interpolation: `"${…}"`', "({}).to_string()")]
        case "String", _:
            return [change('use interpolation: `"${…}"`', '"${{}}"')]
        case "Bool", _:
            return ["use a boolean expression, such as a comparison"]
    return []


def _alike(left: Type, right: Type) -> bool:
    """Whether two types have one head, or one is unknown."""
    left, right = prune(left), prune(right)
    if isinstance(left, TVar) or isinstance(right, TVar):
        return True
    if isinstance(left, TCon) and isinstance(right, TCon):
        return left.name == right.name
    return type(left) is type(right)
