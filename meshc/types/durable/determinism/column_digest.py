"""The digest of one column of a view: a `code_digest` of only the code that can affect the column.

That code is a program slice (M. Weiser, "Program Slicing", ICSE 1981). It lacks the initializers of
the fields of the row and of the state that nothing reads, and the `let`s that only those use. It
keeps all code that decides whether a state has a row. Omitted code can still panic, but the turn
then commits nothing.

The slice also keeps any expression that can jump, as `?` does, or that uses a variable which may
hold an iterator. A view needs a fill only if the digest of a remaining column changes.
"""

import re
from collections.abc import Iterator, Sequence
from typing import Final

from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.reachable_code import Modules
from meshc.types.durable.determinism.code_digest import Writer
from meshc.types.durable.determinism.possible_code import parts_of
from meshc.types.durable.determinism.top_level_values import is_iterator
from meshc.types.environment.declarations import EntityInfo, StructInfo
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.refs import LocalRef
from meshc.types.terms.print import show_stored
from meshc.types.terms.term import TCon, TFun, Type, free_variables
from meshc.types.typed import TypedModule

_DIGITS: Final = 24
_JUMPS: Final = tree.FunctionExit | tree.LoopExit
_ROW: Final = "(row)"


def column_digest(
    world: GlobalEnv,
    modules: Modules,
    clauses: Sequence[tree.FunctionDef],
    entity: EntityInfo,
    row: StructInfo,
    column: str,
) -> str:
    """Return a digest that two builds share only if they have the same rows in `column`.

    `clauses` are those of the entity's `view`, which returns `row`.
    """
    types = [type_ and show_stored(type_) for type_ in (entity.key, entity.state)]
    context = types, column, show_stored(row.fields[column])
    live = {(row, column)}
    while True:
        writer = _SliceWriter(world, modules, entity, row, live)
        digest = writer.digest([clauses], [context, writer.column(column)])
        if (read := writer.read_fields()) <= live:
            return digest[:_DIGITS]
        live |= read


class _SliceWriter(Writer):
    """A serializer that assumes that only the `live` fields of `row` and of the state are read."""

    def __init__(
        self,
        world: GlobalEnv,
        modules: Modules,
        entity: EntityInfo,
        row: StructInfo,
        live: set[tuple[StructInfo, str]],
    ) -> None:
        super().__init__(world, modules)
        self._row = row
        self._live = live
        self._sliced = [row, *filter(None, [self._world.struct(entity.state)])]
        self._read: set[tuple[StructInfo, str]] = set()
        self._statements: dict[tree.Block, list[tree.Node]] = {}
        self._is_row_stored = row in self._declarations(filter(None, [entity.state]))

    def column(self, name: str) -> str:
        """Identify a field of the row, and make the output include its default."""
        return self._field(self._row, name)

    def read_fields(self) -> set[tuple[StructInfo, str]]:
        """Return the fields of the row and of the state that the serialized code may read."""
        keys = [
            part.args[0]
            for part in parts_of(self._world, self._modules, self._types, set())
            if isinstance(part, TCon) and part.built_in in ("Map", "Set")
        ]
        types = [*self._structural_types, *keys]
        whole = self._sliced if free_variables(types) else self._declarations(types)
        return self._read | {
            (info, name)
            for info in self._sliced
            for name in info.fields
            if info in whole or name in self._generic_fields
        }

    def _stored_text(self, text: str) -> str:
        # The struct of the row only names the relation, unless the store has values of it.
        if self._is_row_stored:
            return text
        return re.sub(rf"(?<![\w.]){re.escape(self._row.stored_name)}(?![\w.])", _ROW, text)

    def _member(self, owner: Type | None, name: str) -> str:
        if (info := self._world.struct(owner)) is not None and info in self._sliced:
            self._read.add((info, name))
        return super()._member(owner, name)

    def _node(self, module: TypedModule, node: tree.Node) -> Iterator[object]:
        if isinstance(node, tree.Block):
            yield module.coercions.get(node), self._children(module, node)
            self._note_structural_use(module, node, None)
        else:
            yield from super()._node(module, node)

    def _initializers(
        self, module: TypedModule, node: tree.StructLiteral | tree.StructUpdate
    ) -> Sequence[tree.FieldInit]:
        type_ = module.types.get(node)
        # Only effects depend on the order of evaluation.
        ordered = [init for init in node.fields if self._has_effect(module, init.value)]
        rest = [i for i in node.fields if self._is_live(type_, i.name) and i not in ordered]
        return ordered + sorted(rest, key=lambda init: init.name)

    def _is_live(self, owner: Type | None, name: str) -> bool:
        info = self._world.struct(owner)
        return info not in self._sliced or (info, name) in self._live

    def _children(self, module: TypedModule, node: tree.Node) -> list[tree.Node]:
        if isinstance(node, tree.StructLiteral | tree.StructUpdate):
            return [children(node)[0], *self._initializers(module, node)]
        if not isinstance(node, tree.Block) or len(node.statements) < 2:
            return children(node)
        if node not in self._statements:
            kept: list[tree.Node] = []
            used: set[str] = set()
            for statement in reversed(node.statements):
                if not kept or not self._is_dead(module, statement, used):
                    kept.append(statement)
                    used.update(self._variables(module, statement))
            self._statements[node] = kept[::-1]
        return self._statements[node]

    def _is_dead(self, module: TypedModule, statement: tree.Node, used: set[str]) -> bool:
        return (
            isinstance(statement, tree.Let)
            and used.isdisjoint(pattern_names(statement.pattern))
            and not self._has_effect(module, statement.value)
        )

    def _variables(self, module: TypedModule, root: tree.Node) -> Iterator[str]:
        stack = [root]
        while stack:
            node = stack.pop()
            if isinstance(ref := module.target(node), LocalRef):
                yield ref.name.partition("/")[0]
            stack += self._children(module, node)

    def _has_effect(self, module: TypedModule, root: tree.Node) -> bool:
        """Return whether an expression may jump, or advance an iterator that other code uses."""
        types = []
        for node in descendants(root):
            if isinstance(node, _JUMPS):
                return True
            if isinstance(node, tree.SelfValue) or isinstance(module.target(node), LocalRef):
                if (type_ := module.types.get(node)) is None:
                    return True
                types.append(type_)
        parts = parts_of(self._world, self._modules, types, set())
        return bool(free_variables(types)) or any(
            isinstance(part, TFun) or is_iterator(part) for part in parts
        )
