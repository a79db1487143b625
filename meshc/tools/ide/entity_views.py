"""The views of entities, as editors and documents show them."""

from meshc.syntax import tree
from meshc.tools.ide.token_index import TokenIndex
from meshc.types.environment.declarations import EntityInfo
from meshc.types.terms.print import show
from meshc.types.typed import TypedModule

_OPENING = ["@", "index", "("]


def entity_at(module: TypedModule, offset: int) -> EntityInfo | None:
    """Return the entity whose definition contains `offset`, or None."""
    for service in module.services:
        if service.definition.span.start <= offset <= service.definition.span.end:
            return service.entity
    return None


def view_lines(entity: EntityInfo) -> list[str]:
    """Return the Mesh source that summarizes an entity's view. It is empty without a valid view."""
    view = entity.view
    if view is None or not view.name:
        return []
    columns = [name for name, _, _ in view.columns]
    if entity.key is not None:
        columns.insert(0, "key")
    pattern = view.clauses[0].clause.params[0].pattern
    parameter = pattern.name if isinstance(pattern, tree.PName) else "state"
    return [
        f"# SQL relation {view.name}({', '.join(columns)})",
        *(f"@index({', '.join(index)})" for index in view.indexes),
        f"fn view({parameter} :: {show(entity.state)}) -> {show(view.result)}",
    ]


def indexed_before(words: TokenIndex, offset: int) -> set[str] | None:
    """Return the earlier fields of an `@index` if a field can start at `offset`, or else None.

    This reads tokens, because a decorator that is being typed does not parse.
    """
    at, names = words.index(offset) - 1, set[str]()
    while at >= 1 and words.word(at) == "," and words.is_word(at - 1):
        names.add(words.word(at - 1))
        at -= 2
    is_index = at >= 2 and [words.word(index) for index in range(at - 2, at + 1)] == _OPENING
    return names if is_index else None
