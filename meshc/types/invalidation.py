"""Which declarations are others than before, told by their names, and who can tell.

Code meets a declaration in two ways: it writes its name, or that of a field or variant, or it has a
value of a type. Both are seen without looking at what the code means.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from meshc.syntax import tree
from meshc.types.terms.term import TCon, Type, children, prune

Declared = Mapping[str, str]
"""What some names mean, as text: when that is the same, so is all that code can tell of it. Those
of fields and variants begin with a dot."""

_WORD = re.compile(r"\w+")


def declared_types(
    items: Iterable[tree.Statement], text: str
) -> tuple[dict[str, str], list[tree.Statement]]:
    """What the types among some items bring, and the items that are none, or bring more than names
    tell."""
    names: dict[str, str] = {}
    others: list[tree.Statement] = []
    for item in items:
        parts: list[tuple[str | None, tree.Node]]
        if isinstance(item, tree.StructDef) and not item.options:
            parts = [(field.name, field) for field in item.fields]
        elif isinstance(item, tree.SumDef) and item.python is None:
            parts = [(variant.name, variant) for variant in item.variants]
            parts += [field for variant in item.variants for field in variant.fields]
        elif isinstance(item, tree.AliasDef):
            parts = []
        else:
            others.append(item)
            continue
        for name, node in (
            (item.name, item),
            *((f".{name}", part) for name, part in parts if name),
        ):
            written = text[node.span.start : node.span.end]
            names[name] = f"{names.get(name, '')}\n{item.name}: {written}"
    return names, others


def changed_names(before: Declared, now: Declared) -> set[str]:
    """The names that mean something else, and those of declarations that mention one of them.
    Whoever has to do with a field or variant can tell by its type what that mentions."""
    if before == now:
        return set()
    names = {name for name in {**before, **now} if before.get(name) != now.get(name)}
    mentioned = [(name, words(text)) for name, text in now.items() if not name.startswith(".")]
    size = 0
    while size < len(names):
        size = len(names)
        names |= {name for name, written in mentioned if not written.isdisjoint(names)}
    # A type inside a function has the name of that before its own.
    return names | {name.rpartition(".")[2] for name in names}


def words(text: str) -> set[str]:
    """All names, and other words, in a text."""
    return set(_WORD.findall(text))


def type_names(types: Iterable[Type]) -> set[str]:
    """The names of all types in some types."""
    found: set[str] = set()
    seen: set[int] = set()
    stack = list(types)
    while stack:
        type_ = prune(stack.pop())
        if id(type_) in seen:
            continue
        seen.add(id(type_))
        if isinstance(type_, TCon):
            found.add(type_.name)
        stack.extend(children(type_))
    return found
