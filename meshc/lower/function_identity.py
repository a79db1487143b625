"""The identities of the functions that may be sent to other nodes.

A closure is identified by a digest of its typed source: its AST without positions, the type of each
node, and the definition that each name refers to. The types include those of its captures. Nothing
else counts, such as the layout of the source, the bodies of its callees or the generated code. Two
closures with the same digest can therefore replace each other, given the same captures.
"""

from collections.abc import Iterator, Sequence
from dataclasses import fields
from hashlib import blake2b
from typing import NamedTuple

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.constraints.stdlib_signatures import library_signature
from meshc.types.declarations.call_graph import mentions
from meshc.types.environment.refs import Dictionary, LocalRef, library_name
from meshc.types.terms.print import show_identity
from meshc.types.terms.term import TFun, TVar, Type, free_variables
from meshc.types.typed import TypedModule

# The fields of nodes that do not affect the meaning of the code.
_LAYOUT = frozenset({"doc", "expression_body", "trailing"})


class TypedSource(NamedTuple):
    """The facts about a function that all builds share.

    Attributes:
        digest: The identity, which starts with `#`.
        captures: The names of the local variables that it captures if they are in scope, sorted.
        types: The types of its nodes, in an order that depends only on the source.
    """

    digest: str
    captures: list[str]
    types: list[Type]


def confined_functions(module: TypedModule) -> set[tree.Node]:
    """Return the closures and names whose values the program cannot send.

    These are the targets of `spawn`, and the callbacks of library functions other than `Node`'s.
    """
    confined: set[tree.Node] = {
        *module.durable_names,
        *(s.target for s in module.linked_spawns.values()),
    }
    for node in descendants(module.tree):
        if isinstance(node, tree.Spawn):
            confined.add(node.target)
        elif isinstance(node, tree.Call | tree.Pipe):
            ref, arguments = module.application(node)
            name = library_name(ref)
            if name and not name.startswith("Node.") and (signature := library_signature(name)):
                pairs = zip(arguments, signature.params, strict=False)
                confined.update(value for value, type_ in pairs if isinstance(type_, TFun))
    return confined


def typed_source(
    module: TypedModule, roots: Sequence[tree.Node], parameters: Sequence[Dictionary] = ()
) -> TypedSource:
    """Describe a closure, the name of a function, or the clauses of a group of local functions.

    `parameters` are the dictionary parameters of the functions themselves.
    """
    nodes = [node for root in roots for node in descendants(root)]
    types = [module.types[node] for node in nodes if node in module.types]
    # A captured function and its callers must agree on its dictionary parameters.
    passed = [*parameters]
    local_names: set[str] = set()
    for node in nodes:
        if isinstance(ref := module.refs.get(node), LocalRef):
            local_names.add(ref.name)
            passed += module.dictionaries.get(node, ())
    types += (type_ for dictionary in passed for type_ in dictionary.types())
    # A process ends differently if it fails at a `?`.
    parts = [repr(any(module.is_spawned_remotely(root) for root in roots))]
    parts += (part for node in nodes for part in _describe(module, node))
    parts += (dictionary.trait for dictionary in passed)
    parts += _printed(types)
    digest = blake2b("\0".join(parts).encode(errors="surrogatepass"), digest_size=16).hexdigest()

    free, defined = set[str](), set[str]()
    for root in roots:
        defined |= {root.name} if isinstance(root, tree.FunctionDef) else set()
        free |= {name for name, _ in mentions([root])} - defined
    # A function of the same name does not hide one with another arity (`local_keys`).
    captures = {name for name in local_names if name in free or "/" in name}
    captures |= {"self" for node in nodes if isinstance(node, tree.SelfValue)}
    return TypedSource(f"#{digest}", sorted(captures), types)


def _describe(module: TypedModule, node: tree.Node) -> Iterator[str]:
    """Yield the class of a node, its fields without the child nodes, and its target."""
    yield node.__class__.__name__
    for spec in fields(node):
        if spec.name not in _LAYOUT:
            yield _outline(getattr(node, spec.name))
    # The other fields of a reference, such as the position of a variant, depend on other code.
    ref = module.target(node)
    yield library_name(ref) or repr([getattr(ref, key, "") for key in ("module", "name", "trait")])


def _outline(value: object) -> str:
    if isinstance(value, tree.Node | Span):
        return "_"
    return f"({','.join(map(_outline, value))})" if isinstance(value, tuple) else ascii(value)


def _printed(types: Sequence[Type]) -> Iterator[str]:
    letters: dict[TVar, str] = {v: f"T{at}" for at, v in enumerate(free_variables(types))}
    texts: dict[int, str] = {}
    for type_ in types:
        if id(type_) not in texts:
            texts[id(type_)] = show_identity(type_, letters)
        yield texts[id(type_)]
