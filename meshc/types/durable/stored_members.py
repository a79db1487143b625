"""Collisions between the stored names of the members of a type or service (E0084)."""

from collections.abc import Callable, Sequence

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.services import client_name

_Member = tree.StructField | tree.Variant | tree.Handler


def check_stored_members(cx: Context) -> None:
    """Report each field, variant or handler that has the stored name of an earlier one."""
    for item in cx.scope.tree.items:
        match item:
            case tree.StructDef():
                _check(cx, "fields", item.fields, str)
            case tree.SumDef():
                _check(cx, "variants", item.variants, str)
            case tree.ServiceDef():
                _check(cx, "handlers", item.handlers, client_name)


def _check(
    cx: Context, plural: str, members: Sequence[_Member], serialized: Callable[[str], str]
) -> None:
    owners: dict[str, _Member] = {}
    for member in members:
        name = member.name if member.stored is None else member.stored.name
        first = owners.setdefault(serialized(name), member)
        # Two members with one name in the source have another error.
        if serialized(first.name) != serialized(member.name):
            cx.error(
                "E0084",
                f"two {plural} have the stored name `{name}`",
                _span(member),
                label=f"stored and sent data would confuse `{member.name}` with `{first.name}`",
                labels=[Label(_span(first), "first definition")],
                helps=[f'give the newer one another stored name: `@stored("{name}2")`'],
            )


def _span(member: _Member) -> tree.Span:
    if member.stored is not None:
        return member.stored.span
    return member.span if isinstance(member, tree.StructField) else member.name_span
