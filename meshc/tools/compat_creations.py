"""The code of a build that creates structs without unknown fields, for `meshc compat`.

If such a value replaces a stored one, the fields that only the other build declares are reset. The
value can reach a state through any number of calls and messages, so all code counts, except:

* code that only the `init` of an entity or a sharded service reaches, because it replaces nothing;
* code that only an `upgrade` reaches, unless the old state can contain the struct;
* a literal that continues the state (`meshc.types.durable.continued_states`).

Only the build without a field matters: the old one for an added field, and the new one for a
removed field. A store does not record this list, so the check at start-up ignores it, and `meshc
compat NEW` assumes that a live member has such code.

The analysis applies the rules of the current compiler to both programs. That is sound, because an
executable of 0.6.0, whose literals keep nothing, cannot join the cluster of a later release.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from meshc.lower.schema.types import TypeTable
from meshc.syntax import tree
from meshc.syntax.walk import children, descendants
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.reachable_code import Modules, definitions_of
from meshc.types.durable.continued_states import continuations
from meshc.types.environment.declarations import StructInfo
from meshc.types.environment.refs import (
    FunctionRef,
    GlobalRef,
    StaticRef,
    StructRef,
    library_name,
)
from meshc.types.terms.term import DESCRIPTOR, TFun, Type
from meshc.types.typed import TypedModule
from meshrt.durable.schema.model import Creation, Place, Schema

# The traits whose dictionaries let generic code create a value of a type.
_CREATING_TRAITS: Final = {"FromJson": "decoder", "Row": "decoder", DESCRIPTOR: "Python call"}


class _Code(NamedTuple):
    """A definition or a part of one. `calls` lead to it from a handler, or are None if unknown."""

    module: TypedModule
    node: tree.Node
    calls: tuple[tree.Node, ...] | None = None


def add_creations(contract: Schema, modules: Sequence[TypedModule]) -> None:
    """Set `creations` of each struct in the contract of `modules` that a state can contain."""
    if not (held := contract.state_structs()):
        return
    search = _Search(modules)
    found = {*search.run()}
    for name in held:
        creations = (creation for struct, creation in found if struct == name)
        contract.structs[name].creations = tuple(sorted(creations))


class _Search:
    def __init__(self, modules: Sequence[TypedModule]) -> None:
        self._modules = {module.name: module for module in modules}
        self._reached: set[tree.Node] = set()
        self._continued = {
            (item.calls, item.literal)
            for module in modules
            for service in module.services
            for item in continuations(Modules(module, self._modules), service)
        }
        self._routes = {calls[: n + 1] for calls, _ in self._continued for n in range(len(calls))}

    def run(self) -> Iterator[tuple[str, Creation]]:
        """Yield each creation that counts, with the stored name of its struct."""
        roots: list[_Code] = []
        # These count only where other code uses them, or if no code does.
        helpers: list[_Code] = []
        for module in self._modules.values():
            # The types that each `init` and `upgrade` replaces.
            replaced: dict[tree.Node, set[str]] = {}
            for service in module.services:
                if keys := service.entity or service.sharding:
                    replaced |= {clause: set() for clause in service.init}
                    for upgrade in keys.upgrades:
                        replaced |= dict.fromkeys(upgrade.clauses, self._contents(upgrade.old))
            for node, names in replaced.items():
                yield from (item for item in self._visit([_Code(module, node)]) if item[0] in names)
            for item in module.tree.items:
                if isinstance(item, tree.ServiceDef):
                    roots += (_Code(module, n, ()) for n in children(item) if n not in replaced)
                elif isinstance(item, tree.FunctionDef | tree.Let):
                    helpers.append(_Code(module, item))
                elif not isinstance(item, tree.StructDef):
                    roots.append(_Code(module, item))
        yield from self._visit(roots)
        yield from self._visit([code for code in helpers if code.node not in self._reached])

    def _visit(self, roots: list[_Code]) -> Iterator[tuple[str, Creation]]:
        """Yield the creations in `roots`, and in all code that they use."""
        seen = set(roots)
        while roots:
            code = roots.pop()
            self._reached.add(code.node)
            nodes = [*descendants(code.node)]
            # A pipe shares its callee with the call on its right, and takes precedence.
            calls = {n.callee: n for n in reversed(nodes) if isinstance(n, tree.Call | tree.Pipe)}
            for node in nodes:
                if (code.calls, node) not in self._continued:
                    for kind, names in self._created(code.module, node):
                        source = code.module.source
                        place = Place(source.path, *source.position(node.span.start))
                        yield from ((name, Creation(place, kind)) for name in names)
                route = (
                    (*code.calls, calls[node]) if code.calls is not None and node in calls else ()
                )
                for module, definition in self._used(code.module, node):
                    used = _Code(module, definition, route if route in self._routes else None)
                    if used not in seen:
                        seen.add(used)
                        roots.append(used)

    def _used(self, module: TypedModule, node: tree.Node) -> list[tuple[TypedModule, tree.Node]]:
        """Return the functions, the top-level `let`s and the defaults that `node` evaluates."""
        ref = module.target(node)
        if not isinstance(ref, FunctionRef | GlobalRef | StructRef) or ref.module is None:
            return []
        owner = self._modules[ref.module]
        used: Iterable[tree.Node] = ()
        if isinstance(ref, FunctionRef):
            used = definitions_of(owner, ref)
        elif isinstance(ref, GlobalRef):
            used = (let for let in owner.globals if ref.name in pattern_names(let.pattern))
        elif isinstance(node, tree.StructLiteral):
            info, given = owner.interface.types[ref.name], {init.name for init in node.fields}
            assert isinstance(info, StructInfo)
            used = (value for name, value in info.defaults.items() if name not in given)
        return [(owner, definition) for definition in used]

    def _created(self, module: TypedModule, node: tree.Node) -> Iterator[tuple[str, set[str]]]:
        """Yield the kind of each creation at `node`, with the types that it creates."""
        ref, type_ = module.target(node), module.types.get(node)
        if isinstance(node, tree.StructLiteral) and isinstance(ref, StructRef) and ref.module:
            info = self._modules[ref.module].interface.types[ref.name]
            assert isinstance(info, StructInfo)
            yield "literal", {info.stored_name}
        elif isinstance(node, tree.PythonCode) and node in module.foreign:
            yield "Python call", self._contents(module.foreign[node].result)
        elif isinstance(type_, TFun) and (
            (isinstance(ref, StaticRef) and ref.constant is None)
            or library_name(ref).lower() == "json.decode"
        ):
            yield "decoder", self._contents(type_.result)
        for dictionary in module.dictionaries.get(node, ()):
            if kind := _CREATING_TRAITS.get(dictionary.trait):
                yield kind, self._contents(dictionary.type)

    def _contents(self, type_: Type) -> set[str]:
        """Return the stored names of the structs that a value of `type_` can contain."""
        table = TypeTable(self._modules, has_places=False)
        table.convert([type_])
        return set(table.schema().structs)
