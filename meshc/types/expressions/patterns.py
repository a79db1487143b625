"""Type checking for patterns.

A pattern is checked from the outside in against the type of the matched value, so a mismatch is
reported at the innermost conflicting subpattern.
"""

from collections.abc import Sequence
from types import NoneType
from typing import assert_never

from meshc.diagnostics.diagnostic import Label
from meshc.diagnostics.suggest import suggest
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.coercions import join
from meshc.types.constraints.errors import Origin, count, type_label
from meshc.types.constraints.fields import report_no_field
from meshc.types.constraints.solver import Context
from meshc.types.declarations.annotations import declared_struct, declared_sum, may_be_unresolved
from meshc.types.declarations.declarations import names_variant, qualified_variant
from meshc.types.declarations.hidden_names import report_hidden
from meshc.types.environment.declarations import (
    BUILT_IN_SUMS,
    LIBRARY_SUMS,
    GlobalInfo,
    SumInfo,
    VariantInfo,
)
from meshc.types.environment.scopes import Env
from meshc.types.expressions.duplicate_bindings import check_pattern_fields
from meshc.types.resolution.shared_variants import report_ambiguous_variant, variant_for
from meshc.types.terms.subtypes import is_subtype
from meshc.types.terms.term import (
    ATOM,
    BOOL,
    ERROR,
    FLOAT,
    INT,
    STRING,
    UNIT,
    TCon,
    TTuple,
    TVar,
    Type,
    list_of,
    prune,
    substitute,
    type_argument,
)
lazy from meshc.diagnostics.other_language_names import help_for_name
lazy from meshc.types.resolution.unknown_names import PATH_HELP, report_qualified_struct

Binding = dict[str, Type]

_VariantPattern = tree.PName | tree.PConstructor
_LITERAL_TYPES: dict[type, Type] = {int: INT, float: FLOAT, str: STRING, bool: BOOL, NoneType: UNIT}


def check_pattern(
    cx: Context, env: Env, pattern: tree.Pattern, expected: Type, origin: Origin | None = None
) -> None:
    """Check `pattern` against `expected` and bind its names in `env`.

    `origin` labels the matched value in diagnostics.
    """
    env.names.update(pattern_bindings(cx, pattern, expected, origin))


def check_alternatives(
    cx: Context,
    env: Env,
    pattern: tree.Pattern,
    alternatives: Sequence[tuple[tree.Pattern, Type]],
    origin: Origin | None,
) -> None:
    """Check a pattern like `check_pattern`, with an expected type for each of its alternatives."""
    if isinstance(pattern, tree.POr):
        cx.types[pattern] = alternatives[0][1]
        env.names.update(_check_or(cx, pattern, alternatives, origin))
    else:
        check_pattern(cx, env, *alternatives[0], origin)


def pattern_bindings(
    cx: Context, pattern: tree.Pattern, expected: Type, origin: Origin | None = None
) -> Binding:
    """Check `pattern` against `expected`, and return the names it binds with their types."""
    bindings: Binding = {}
    _check(cx, pattern, expected, bindings, origin)
    return bindings


def _check(
    cx: Context, pattern: tree.Pattern, expected: Type, bindings: Binding, origin: Origin | None
) -> None:
    cx.types[pattern] = expected
    if isinstance(pattern, tree.PName):
        if names_variant(cx, pattern.name):
            _check_variant(cx, pattern, expected, bindings, origin)
        else:
            # Bind a misspelled variant too, so that its uses cause no further errors.
            misspelt = _is_misspelt_variant(cx, pattern, expected)
            bindings[pattern.name] = ERROR if misspelt else expected
    elif isinstance(pattern, tree.PWildcard):
        pass
    elif isinstance(pattern, tree.PLiteral):
        _expect_type(cx, pattern.span, expected, _LITERAL_TYPES[type(pattern.value)], origin)
    elif isinstance(pattern, tree.PAtom):
        _expect_type(cx, pattern.span, expected, ATOM, origin)
    elif isinstance(pattern, tree.PTuple):
        _check_tuple(cx, pattern, expected, bindings, origin)
    elif isinstance(pattern, tree.PConstructor):
        _check_variant(cx, pattern, expected, bindings, origin)
    elif isinstance(pattern, tree.PStruct):
        _check_struct(cx, pattern, expected, bindings, origin)
    elif isinstance(pattern, tree.PCons) and _is_misspelt_path(cx, pattern, expected):
        _check(cx, pattern.tail, expected, bindings, origin)
    elif isinstance(pattern, tree.PCons):
        item = _item_type(cx, pattern.span, expected, origin)
        _check(cx, pattern.head, item, bindings, _of_head(pattern.head, origin))
        _check(cx, pattern.tail, expected, bindings, origin)
    elif isinstance(pattern, tree.PList):
        item = _item_type(cx, pattern.span, expected, origin)
        for part in pattern.items:
            _check(cx, part, item, bindings, origin)
    elif isinstance(pattern, tree.POr):
        alternatives = [(alternative, expected) for alternative in pattern.alternatives]
        bindings.update(_check_or(cx, pattern, alternatives, origin))
    elif isinstance(pattern, tree.PAs):
        _check(cx, pattern.pattern, expected, bindings, origin)
        bindings[pattern.name] = expected
    else:
        assert_never(pattern)


def _of_head(head: tree.Pattern, origin: Origin | None) -> Origin | None:
    """Return the origin for the head of a `::` pattern, with precedence help for `[] | 0 :: _`."""
    match head:
        case tree.POr(_, [tree.PList(), *_]) if origin is not None:
            return origin._replace(
                suggestions=["`|` binds more tightly than `::`: write `[] | (x :: _)`"]
            )
    return origin


def _is_misspelt_variant(cx: Context, pattern: tree.PName, expected: Type) -> bool:
    """Report E0010 and return True if an uppercase name is probably not meant as a variable.

    As a variable, it would match every value. Even in a `let`, it is an error if the matched value
    has a sum type, if the name is similar to a variant in scope, or if it hides a top-level `let`.
    """
    name = pattern.name
    if not name[:1].isupper():
        return False
    sum_ = cx.world.sum(expected)
    if not (sum_ or _hides_constant(cx, pattern) or suggest(name, _variants_in_scope(cx))):
        return False
    report_unknown_variant(cx, pattern, name, sum_)
    return True


def _is_misspelt_path(cx: Context, pattern: tree.PCons, expected: Type) -> bool:
    """Report E0001 and return True if a pattern like `Color::Red` is meant as a variant."""
    sum_ = cx.world.sum(expected)
    if sum_ is None or not isinstance(pattern.head, tree.PName) or pattern.head.name != sum_.name:
        return False
    helps = [PATH_HELP.format(sum_.name, cx.source.text[slice(*pattern.tail.span)])]
    message = f"expected {sum_.name}, found a list"
    cx.error("E0001", message, pattern.span, label="`::` matches a list", helps=helps)
    return True


def _hides_constant(cx: Context, pattern: tree.Pattern) -> bool:
    """Return whether `pattern` repeats the name of a top-level `let`, outside that definition."""
    value = cx.values.get(pattern.name) if isinstance(pattern, tree.PName) else None
    return (
        isinstance(value, GlobalInfo)
        # The REPL can define the names of earlier inputs again.
        and value.ref.module == cx.scope.name
        and not any(pattern in descendants(let.pattern) for let in cx.typed.globals)
    )


def guard_help(name: str) -> str:
    """Return the help for a pattern that was meant to compare a value with the variable `name`."""
    other = "other" if name == "value" else "value"
    guard = f"`{other} when {other} == {name}`"
    return f"to compare with `{name}`, bind another name and add a guard: {guard}"


def _variants_in_scope(cx: Context) -> list[str]:
    # These variants resemble common names, such as `Available` and `Token`.
    ignored = [BUILT_IN_SUMS[name] for name in LIBRARY_SUMS - {"CallError"}]
    return [
        name
        for name, value in cx.values.items()
        if isinstance(value, VariantInfo) and all(value.of is not sum_ for sum_ in ignored)
    ]


def report_unknown_variant(
    cx: Context, pattern: tree.Pattern, spelling: str, of: SumInfo | None
) -> None:
    """Report an unknown variant (E0010). `of` is the expected sum type, if known."""
    qualifier, _, name = spelling.rpartition(".")
    if of is None and report_hidden(cx, spelling.split("."), pattern.span):
        return
    if of is None and may_be_unresolved(cx, qualifier or name):
        return
    closest = suggest(name, of.variants if of else _variants_in_scope(cx))
    if _hides_constant(cx, pattern):
        helps = [guard_help(name)]
    elif of is None and qualifier in cx.scope.qualifiers:
        helps = [f"no public type of `{cx.scope.qualifiers[qualifier]}` has this variant"]
    elif of is None and qualifier:
        helps = [f"no sum type `{qualifier}` is in scope"]
    elif closest is not None:
        helps = [f"did you mean `{closest}`?"]
    elif of is not None:
        helps = [f"`{of.name}` has the variants {', '.join(of.variants)}"]
    elif not isinstance(pattern, tree.PName):
        helps = []
    elif name in ("True", "False"):
        helps = [f"write `{name.lower()}`"]
    else:
        lowercase = "to bind a variable, write its name in lowercase"
        helps = help_for_name(name) or [lowercase, guard_help(name)]
    cx.error(
        "E0010",
        f"unknown variant: {spelling}",
        pattern.span,
        label="not a known variant",
        helps=helps,
    )


def _expect_type(
    cx: Context, span: Span, expected: Type, type_: Type, origin: Origin | None
) -> bool:
    failure = cx.unify(expected, type_, span)
    # A string pattern also matches the text of a Json value.
    if failure is None or is_subtype(prune(expected), type_):
        return True
    cx.mismatch(
        failure,
        expected,
        type_,
        span,
        "this pattern matches {found}, but the value has type {expected}",
        [origin.label()] if origin is not None else [],
        origin.suggestions
        if origin is not None and origin.suggestions
        else _help_lines(expected, type_),
    )
    return False


def _help_lines(expected: Type, actual: Type) -> list[str]:
    """Return help on changing a pattern of type `actual` to match a value of type `expected`."""
    value, pattern = prune(expected), prune(actual)
    sums = [type_.built_in for type_ in (value, pattern) if isinstance(type_, TCon)]
    if len(sums) == 2 and LIBRARY_SUMS.issuperset(sums):
        for name in BUILT_IN_SUMS[sums[0]].variants:
            if name in BUILT_IN_SUMS[sums[1]].variants:
                return [f"if an earlier pattern is `{name}`, write it as `{sums[1]}.{name}`"]
    if isinstance(value, TCon) and value.built_in in ("Option", "Result") and value.args:
        inner = prune(value.args[0])
        if isinstance(inner, TCon) and isinstance(pattern, TCon) and inner.name == pattern.name:
            return [f"match it inside `{'Some' if value.name == 'Option' else 'Ok'}(…)`"]
    if isinstance(pattern, TCon) and pattern.built_in == "Frame" and not sums[0]:
        return ["match the frame inside the variant that wraps it, as in `Socket(Text(text))`"]
    if isinstance(pattern, TCon) and pattern.built_in in LIBRARY_SUMS - {"CallError"}:
        return ["this name is a built-in variant; to bind a variable, write it in lowercase"]
    return []


def _item_type(cx: Context, span: Span, expected: Type, origin: Origin | None) -> Type:
    """Require `expected` to be a list, and return its element type."""
    if (item := type_argument(expected, "List", 0)) is not None:
        return item
    item = cx.fresh()
    return item if _expect_type(cx, span, expected, list_of(item), origin) else ERROR


def _check_tuple(
    cx: Context, pattern: tree.PTuple, expected: Type, bindings: Binding, origin: Origin | None
) -> None:
    pruned = prune(expected)
    if isinstance(pruned, TTuple) and len(pruned.items) == len(pattern.items):
        items = pruned.items
    else:
        items = tuple(cx.fresh() for _ in pattern.items)
        if not _expect_type(cx, pattern.span, expected, TTuple(items), origin):
            items = (ERROR,) * len(items)
    for part, item in zip(pattern.items, items, strict=True):
        _check(cx, part, item, bindings, origin)


def _constructor(cx: Context, pattern: _VariantPattern, expected: Type) -> VariantInfo | None:
    """Return the variant that a pattern names, or report E0010 or E0071 and return None."""
    name = pattern.name
    if isinstance(pattern, tree.PName) or pattern.qualifier is None:
        default = cx.values.get(name)
        if not isinstance(default, VariantInfo):
            report_unknown_variant(cx, pattern, name, cx.world.sum(expected))
            return None
        variant = variant_for(cx, default, expected)
        if variant is None:
            report_ambiguous_variant(cx, pattern.span, default)
            cx.unify(expected, ERROR, pattern.span)
        return variant
    variant = qualified_variant(cx, pattern.qualifier, name)
    if variant is not None:
        return variant
    sum_ = declared_sum(cx, pattern.qualifier)
    if sum_ is not None or pattern.qualifier not in cx.scope.unresolved:
        report_unknown_variant(cx, pattern, f"{pattern.qualifier}.{name}", sum_)
    return None


def _check_variant(
    cx: Context, pattern: _VariantPattern, expected: Type, bindings: Binding, origin: Origin | None
) -> None:
    args = None if isinstance(pattern, tree.PName) else pattern.args
    info = _constructor(cx, pattern, expected)
    mapping: dict[TVar, Type] = {}
    payload: tuple[Type, ...] = ()
    if info is not None:
        cx.refs[pattern] = info.ref
        mapping = {variable: cx.fresh() for variable in info.of.variables}
        type_ = info.of.term(tuple(mapping.values()))
        agreed = _expect_type(cx, pattern.span, expected, type_, origin)
        if args is not None and len(args) != len(info.payload):
            label = f"`{info.ref.name}` has {count(len(info.payload), 'payload field')}"
            helps = [f"write `{info.pattern}`"]
            cx.wrong_arity(len(info.payload), len(args), pattern.span, label, helps)
        elif agreed:
            payload = info.payload
    for at, part in enumerate(args or ()):
        _check(cx, part, substitute(payload[at], mapping) if payload else ERROR, bindings, origin)


def _check_struct(
    cx: Context, pattern: tree.PStruct, expected: Type, bindings: Binding, origin: Origin | None
) -> None:
    check_pattern_fields(cx, pattern)
    info = declared_struct(cx, *pattern.path)
    if info is None:
        name = pattern.path[-1]
        if len(pattern.path) > 1:
            report_qualified_struct(cx, "E0010", pattern.path, pattern.span)
        elif not (
            name in cx.scope.unresolved
            or report_hidden(cx, [name], pattern.span)
            or may_be_unresolved(cx, name)
        ):
            cx.error("E0010", f"unknown struct: {name}", pattern.span, label="not a known struct")
        for _, part in pattern.fields:
            _check(cx, part, ERROR, bindings, origin)
        return
    cx.refs[pattern] = info.ref
    mapping = {variable: cx.fresh() for variable in info.variables}
    type_ = info.term(tuple(mapping.values()), qualified=info.module != cx.scope.name)
    agreed = _expect_type(cx, pattern.span, expected, type_, origin)
    for name, part in pattern.fields:
        declared = info.fields.get(name)
        if declared is None:
            is_shorthand = cx.source.text[: part.span.start].rstrip()[-1] != ":"
            end = part.span.end if is_shorthand else part.span.start
            at = cx.source.text.rfind(name, pattern.span.start, end)
            report_no_field(cx, type_, name, Span(at, at + len(name)))
        part_type = substitute(declared, dict(mapping)) if agreed and declared else ERROR
        _check(cx, part, part_type, bindings, origin)


def _check_or(
    cx: Context,
    pattern: tree.POr,
    alternatives: Sequence[tuple[tree.Pattern, Type]],
    origin: Origin | None,
) -> Binding:
    first: Binding | None = None
    for alternative, expected in alternatives:
        bound = pattern_bindings(cx, alternative, expected, origin)
        if first is None:
            first = bound
            continue
        if set(first) != set(bound):
            cx.error(
                "E0011",
                "the alternatives bind different variables: "
                f"{_listing(first)} and {_listing(bound)}",
                alternative.span,
                label=f"this binds {_listing(bound)}",
                labels=[Label(pattern.alternatives[0].span, f"this binds {_listing(first)}")],
                helps=["all alternatives must bind the same names"],
            )
        for name, type_ in bound.items():
            if name in first:
                first[name] = _common_type(cx, pattern, alternative, name, first[name], type_)
            else:
                first[name] = ERROR
    return first or {}


def _common_type(
    cx: Context, pattern: tree.POr, alternative: tree.Pattern, name: str, first: Type, actual: Type
) -> Type:
    """Return the type that `name` has in all alternatives of an or-pattern."""
    failure, common = join(cx, first, actual, alternative.span)
    if failure is not None:
        origin = type_label(pattern.alternatives[0].span, f"here `{name}` has type {{}}", first)
        label = f"here `{name}` has type {{found}}"
        cx.mismatch(failure, first, actual, alternative.span, label, [origin], [])
    return common


def _listing(names: Binding) -> str:
    return ", ".join(f"`{name}`" for name in sorted(names)) if names else "nothing"
