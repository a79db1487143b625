"""Name-based cache invalidation for incremental type inference.

Code depends on a type declaration in two ways: it mentions the name of the type or one of its
fields or variants, or it has a value of that type. Both can be detected without further semantic
analysis.
"""

import re
from collections.abc import Iterable, Mapping

from meshc.syntax import tree
from meshc.types.terms.term import TCon, Type, all_subterms

Declared = Mapping[str, str]
"""Map from a name to a fingerprint of its definition. Field and variant names start with a dot."""

_WORD = re.compile(r"\w+")


def declared_types(
    items: Iterable[tree.Statement], text: str
) -> tuple[dict[str, str], list[tree.Statement]]:
    """Return the fingerprints of the type declarations in `items`, and the remaining items.

    The remaining items include types whose dependents cannot be detected by name.
    """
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
            source_text = text[node.span.start : node.span.end]
            names[name] = f"{names.get(name, '')}\n{item.name}: {source_text}"
    return names, others


def changed_names(before: Declared, now: Declared) -> set[str]:
    """Return the names whose definitions changed, and the declarations that depend on them.

    Fields and variants are not propagated, because their users see the dependency in their types.
    """
    if before == now:
        return set()
    names = {name for name in {**before, **now} if before.get(name) != now.get(name)}
    mentioned = [(name, words(text)) for name, text in now.items() if not name.startswith(".")]
    size = 0
    while size < len(names):
        size = len(names)
        names |= {name for name, used_words in mentioned if not used_words.isdisjoint(names)}
    return names


def words(text: str) -> set[str]:
    """Return the set of words in `text`, which includes all identifiers."""
    return set(_WORD.findall(text))


def type_names(types: Iterable[Type]) -> set[str]:
    """Return the names of all type constructors in `types`."""
    return {type_.name for type_ in all_subterms(types) if isinstance(type_, TCon)}
