"""Checks of the form of arms: those without `->` (E0099, E0100), and two on one line (W0020)."""

from collections.abc import Sequence
from itertools import pairwise
from typing import Final

from meshc.diagnostics.diagnostic import Fix, Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.declarations.declarations import pattern_names
from meshc.types.environment.declarations import VariantInfo
from meshc.types.environment.scopes import Env
from meshc.types.expressions.patterns import pattern_bindings
from meshc.types.matching.exhaustiveness import is_complete
from meshc.types.terms.term import Type

_NOT_REBUILT: Final[dict[type, str]] = {
    tree.PWildcard: "`_`",
    tree.PTuple: "a tuple",
    tree.PList: "a list",
    tree.PCons: "a list",
    tree.PStruct: "a struct",
    tree.POr: "a pattern with `|`",
    tree.PAs: "a pattern with `as`",
}
_RULE: Final = (
    "an arm without `->` returns what it matches, so its pattern can contain only names, literals "
    "and variants with all their fields"
)


def check_separators(cx: Context, arms: Sequence[tree.Arm]) -> None:
    """Report W0020 for each arm that follows another one on its line, without a `;`."""
    for previous, arm in pairwise(arms):
        gap = cx.source.text[previous.span.end : arm.span.start]
        if "\n" not in gap and ";" not in gap and "\r" not in gap:
            end = Span(previous.span.end, previous.span.end)
            cx.error(
                "W0020",
                "two arms share a line without `;`",
                arm.pattern.span,
                label="this starts another arm",
                helps=["write `;` before this arm, or move it to a line of its own"],
                fixes=[Fix("Add `;`", [(end, ";")])],
                warning=True,
            )


def check_bare_arm(cx: Context, arm: tree.Arm) -> None:
    """Report the parts of a well-typed pattern that an arm without `->` cannot rebuild (E0099)."""
    _check_part(cx, arm.pattern, arm.body.statements[0])


def _check_part(cx: Context, pattern: tree.Pattern, rebuilt: tree.Node) -> None:
    """Check `pattern`, and make the constructors in `rebuilt` refer to the variants it matches."""
    if pattern.__class__ in _NOT_REBUILT:
        _report(cx, pattern, _NOT_REBUILT[pattern.__class__], "write `-> value` after the pattern")
    elif (variant := _variant_of(cx, pattern)) is None:
        return
    elif isinstance(pattern, tree.PConstructor) and isinstance(rebuilt, tree.Call):
        cx.rebuilt_variants[rebuilt.callee] = variant
        for part, arg in zip(pattern.args or (), rebuilt.args, strict=True):
            _check_part(cx, part, arg)
    elif variant.payload:
        advice = f"write `{variant.pattern}` with a name in place of each `_`"
        _report(cx, pattern, f"`{variant.ref.name}` without its fields", advice)
    else:
        cx.rebuilt_variants[rebuilt] = variant


def _variant_of(cx: Context, pattern: tree.Pattern) -> VariantInfo | None:
    if not isinstance(pattern, tree.PName | tree.PConstructor) or pattern not in cx.refs:
        return None
    sum_ = cx.world.sum(cx.types[pattern])
    return sum_.variants.get(pattern.name) if sum_ is not None else None


def _report(cx: Context, part: tree.Pattern, description: str, advice: str) -> None:
    cx.error(
        "E0099",
        f"an arm without `->` cannot rebuild {description}",
        part.span,
        label="this cannot be rebuilt",
        helps=[advice],
        notes=[_RULE],
    )


def report_ambiguous_arm(cx: Context, env: Env, node: tree.Case, subject: Type) -> bool:
    """Report E0100 if an arm without `->` may be meant as a statement of the arm above.

    That is so if the layout suggests it, the `case` is complete without the arm, and the arm has no
    new variable. Return whether it was reported.
    """
    dedented = _dedented_arms(cx.source.text, node.arms) or _arms_after_calls(cx, node.arms)
    if not dedented or any(_has_new_name(cx, env, *pair) for pair in dedented.items()):
        return False
    errors = cx.errors
    others = [arm for arm in node.arms if arm not in dedented]
    for arm in others:
        pattern_bindings(cx, arm.pattern, subject)
    if cx.errors > errors or not is_complete(cx, others):
        return False
    arm, above = next(iter(dedented.items()))
    line = cx.source.text[slice(*arm.span)]
    cx.error(
        "E0100",
        f"`{line}` could be an arm, or a statement of the arm above",
        arm.span,
        label="this is in the place of an arm, but the `case` is complete without it",
        labels=[Label(above.pattern.span, "the body of this arm could continue there")],
        helps=[
            f"indent all statements of a body below its `->`, or write an arm as `{line} -> {line}`"
        ],
    )
    return True


def _dedented_arms(text: str, arms: Sequence[tree.Arm]) -> dict[tree.Arm, tree.Arm]:
    """Map each arm that `meshc.syntax.dedented_arms` has split off a body to that body's arm."""
    dedented: dict[tree.Arm, tree.Arm] = {}
    for above, arm in pairwise(arms):
        if not arm.is_bare or arm.guard is not None:
            continue
        if above in dedented:
            dedented[arm] = dedented[above]
        elif not above.is_bare and above.body.span.end == above.span.end:
            head = text[(above.guard or above.pattern).span.end : above.body.span.start]
            if "\n" in head.partition("->")[2]:
                dedented[arm] = above
    return dedented


def _arms_after_calls(cx: Context, arms: Sequence[tree.Arm]) -> dict[tree.Arm, tree.Arm]:
    """Map each arm without `->` to the arm above, if it seems to continue that arm's call.

    An example is `Err(e) -> log(e); Err(e)`. An arm that is aligned with the other is no such case.
    """
    return {
        arm: above
        for above, arm in pairwise(arms)
        if arm.is_bare
        and arm.guard is None
        and any(map(_is_call, above.body.statements))
        and cx.source.position(arm.span.start)[1] != cx.source.position(above.span.start)[1]
    }


def _is_call(node: tree.Node) -> bool:
    if isinstance(node, tree.Call):
        callee = node.callee
        return not (isinstance(callee, tree.Name | tree.Field) and callee.name[:1].isupper())
    return isinstance(node, tree.Pipe | tree.Try | tree.Send | tree.Spawn)


def _has_new_name(cx: Context, env: Env, arm: tree.Arm, above: tree.Arm) -> bool:
    """Return whether the pattern of `arm` has a name that is unknown in the body of `above`."""
    binders = (part for part in descendants(above) if isinstance(part, tree.PName | tree.PAs))
    local = {binder.name for binder in binders}
    return any(
        name not in local and env.lookup(name) is None and name not in cx.values
        for name in pattern_names(arm.pattern)
    )
