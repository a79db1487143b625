"""Layouts of a single-file program as several modules, and unused modules that imitate it.

`tests.fuzz.soundness.layout` splits generated programs in their written order, so each module sees
all earlier impls. Here a module imports only the definitions that it needs, and the impls of the
program's own interfaces that it can reach. An impl of a built-in trait needs no import.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from random import Random

from meshc.source import Source
from meshc.syntax import parse, tree
from meshc.syntax.token_kinds import KEYWORDS
from meshc.syntax.walk import descendants
from meshc.types.declarations.call_graph import strongly_connected_components
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS
from meshrt.library.types import LIBRARY_TYPES

_TYPES = (tree.StructDef, tree.SumDef, tree.AliasDef)
_IMPORTED = (tree.FunctionDef, tree.ActorDef, tree.ServiceDef, tree.SupervisorDef)
_LIBRARY_METHODS = ("contains", "length", "map", "get", "to_string", "compare", "next", "append")
_KEYWORD = re.compile(r"^(@.*\) )?(fn|def|struct|type|interface)\b", re.MULTILINE)


@dataclass(eq=False)
class _Item:
    """A top-level item. `needs` holds the items that its module must contain or import."""

    node: tree.Node
    text: str
    words: set[str]
    needs: set[_Item] = field(default_factory=set)

    @property
    def name(self) -> str:
        return getattr(self.node, "name", "")

    def reachable(self) -> set[_Item]:
        seen, stack = {self}, [self]
        while stack:
            new = stack.pop().needs - seen
            seen |= new
            stack += new
        return seen


def items_of(source: str) -> list[_Item] | None:
    """Return the items of a program with their dependencies, or None if it cannot be split."""
    module, errors = parse(Source("main.mpl", source))
    kinds = (*_TYPES, *_IMPORTED, tree.InterfaceDef, tree.ImplDef, tree.Let)
    if errors or not all(isinstance(node, kinds) for node in module.items):
        return None
    items, start = [], 0
    for node in module.items:
        text, start = source[start : node.span.end], node.span.end
        text = re.sub(r"(?m)^\s*#(?!\{).*\n", "", text).strip() + "\n"
        words = {*re.findall(r"\w+", text), *re.findall(r"\.\w+", text)}
        items.append(_Item(node, text, words))
    _link_names(items)
    _link_owners(items)
    _link_impls(items)
    return items


def _defined_words(item: _Item, interfaces: Sequence[tree.InterfaceDef]) -> set[str]:
    match item.node:
        case tree.StructDef(name=name, fields=fields):
            return {name, *(f".{member.name}" for member in fields)}
        case (
            tree.SumDef(name=name, variants=members) | tree.InterfaceDef(name=name, methods=members)
        ):
            return {name, *(member.name for member in members)}
        case tree.ImplDef(trait=(*_, trait), methods=methods):
            declared = [{m.name for m in i.methods} for i in interfaces if i.name == trait]
            declared += [set(t.methods) for t in BUILT_IN_TRAITS.values() if t.name == trait]
            names = {method.name for method in methods}
            return names.difference(*declared) if declared else {trait, *names}
        case tree.Let():
            return set(re.findall(r"\w+", item.text.partition("=")[0].partition("::")[0])[1:])
    return {item.name}


def _link_names(items: list[_Item]) -> None:
    interfaces = [item.node for item in items if isinstance(item.node, tree.InterfaceDef)]
    lets = {item for item in items if isinstance(item.node, tree.Let)}
    for item in items:
        defined = _defined_words(item, interfaces)
        users = {user for user in items if user.words & defined}
        for user in users:
            user.needs.add(item)
        if item in lets:
            # A `let` cannot be exported, and the `let`s must keep their order.
            item.needs |= users | lets


def _is_built_in(node: tree.Node) -> bool:
    return isinstance(node, tree.ImplDef) and node.trait[-1] in BUILT_IN_TRAITS


def _link_owners(items: list[_Item]) -> None:
    """Keep each type in one module with the code that the language requires there.

    That is its impls of built-in traits, and all its users if the type of a field is inferred.
    """
    types = [item for item in items if isinstance(item.node, _TYPES)]
    generic = {name for name, type_ in LIBRARY_TYPES.items() if type_.parameters} - {"Pid"}
    generic |= {item.name for item in types if getattr(item.node, "type_params", ())}
    generic.add("Tuple")
    for item in items:
        if _is_built_in(item.node):
            for type_ in _named_types(item.text.partition(" do")[0], types):
                type_.needs.add(item)
        elif isinstance(item.node, tree.StructDef | tree.SumDef):
            parts = (part for type_ in (item, *item.needs) for part in _parts(type_))
            if any(_is_inferred(part, generic) for part in parts):
                item.needs |= {user for user in items if item in user.reachable()}


def _named_types(text: str, types: list[_Item]) -> list[_Item]:
    """Return the structs and sum types that `text` names, also through aliases."""
    named = [item for item in types if item.name in re.findall(r"\w+", text)]
    others = [item for item in types if item not in named]
    aliases = [item for item in named if isinstance(item.node, tree.AliasDef)]
    through = [type_ for alias in aliases for type_ in _named_types(alias.text, others)]
    return [item for item in named if item not in aliases] + through


def _parts(item: _Item) -> list[tree.Node]:
    return [*descendants(item.node)] if isinstance(item.node, _TYPES) else []


def _is_inferred(node: tree.Node, generic: set[str]) -> bool:
    """Return whether a node is a field without a type, or a generic type without arguments."""
    if isinstance(node, tree.TypeName):
        return node.path[-1] in generic and not node.args
    return isinstance(node, tree.StructField) and node.annotation is None


def _link_impls(items: list[_Item]) -> None:
    named = {
        item.name: item for item in items if isinstance(item.node, (*_TYPES, tree.InterfaceDef))
    }
    subjects: dict[_Item, set[_Item]] = {}
    for item in items:
        if not isinstance(impl := item.node, tree.ImplDef) or _is_built_in(impl):
            continue
        subjects[item] = {named[n] for n in (impl.target[-1], impl.trait[-1]) if n in named}
    code = [item for item in items if not isinstance(item.node, tree.SumDef | tree.AliasDef)]
    is_changed = True
    while is_changed:
        is_changed = False
        for item in code:
            if isinstance(item.node, tree.StructDef) and "=" not in item.text:
                continue
            reachable = item.reachable()
            new = {impl for impl, needed in subjects.items() if needed <= reachable} - reachable
            item.needs |= new
            is_changed |= bool(new)


def partition(items: list[_Item], random: Random) -> list[list[_Item]]:
    """Divide the items into modules, each after those that it needs. The last one has `main`."""
    order = random.sample(items, len(items))
    graph = [sorted(map(order.index, item.needs)) for item in order]
    groups = [{order[at] for at in group} for group in strongly_connected_components(graph)]
    main = {item for item in items if any(other.name == "main" for other in item.reachable())}
    modules: list[set[_Item]] = [set()]
    share = random.choice([0.3, 0.6, 1])
    for group in groups:
        if not group <= main:
            modules[-1] |= group
            modules += [set()] * (random.random() < share)
    return [[i for i in items if i in module] for module in (*filter(None, modules), main)]


def module_names(count: int, random: Random) -> list[str]:
    """Return names for `count` modules and the entry module, in a random alphabetical order."""
    return [*(f"{random.choice('BKRY')}part{number}" for number in range(count)), "Main"]


def sources_of(modules: list[list[_Item]], names: list[str]) -> dict[str, str]:
    """Return the text of each module with its imports and `pub`s, by file name."""
    sources = {}
    for name, items in zip(names, modules, strict=True):
        needs = set().union(*(item.needs for item in items))
        lines = []
        for other, offered in zip(names, modules, strict=True):
            if other != name and (name == "Main" or not needs.isdisjoint(offered)):
                listed = {i.name for i in offered if i in needs and isinstance(i.node, _IMPORTED)}
                lines.append(f"import {other}\n")
                lines += [f"from {other} import {', '.join(sorted(listed))}\n"] * bool(listed)
        for item in items:
            is_private = name != "Main" and getattr(item.node, "public", True) is False
            lines.append(_KEYWORD.sub(r"\1pub \2", item.text, count=1) if is_private else item.text)
        sources[name.lower()] = "".join(lines)
    return sources


def imitation(items: list[_Item], random: Random) -> str:
    """Return a valid module without imports that reuses the names of a program and the library."""
    words = {name for item in items for name in re.findall(r"\.([a-z]\w*)\(", item.text)}
    called = sorted(words.difference(KEYWORDS))
    methods = sorted({*random.sample(called, min(len(called), 6)), *_LIBRARY_METHODS})
    heads = [f"  fn {name}(self{', a' * random.randrange(2)}) -> Bool" for name in methods]
    types = [item.name for item in items if isinstance(item.node, _TYPES)]
    traits = [item.name for item in items if isinstance(item.node, tree.InterfaceDef)]
    type_ = random.choice([name for name in types if name not in _BUILT_IN_NAMES] or ["Decoy"])
    trait = random.choice([name for name in traits if name not in BUILT_IN_TRAITS] or ["Lure"])
    lines = [f"pub interface {trait} do", *heads, "end"]
    for target in ("List", "String", "Int", "Map", type_):
        lines += [f"impl {trait} for {target} do", *(f"{head} = true" for head in heads), "end"]
    fields = [f"  {name} :: Fun(Int) -> Bool" for name in methods]
    lines += [f"pub struct {type_} do", *fields, "end deriving()"]
    lines += [f"impl Add for {type_} do", "  type Output = Int", "  fn add(self, other) = 0", "end"]
    # This impl makes the whole program pass the dictionaries that it otherwise omits.
    lines += ["struct Unused<T> do", "  value :: T", "end", "type UnusedInt = Unused<Int>"]
    lines += ["impl Display for UnusedInt do", '  fn to_string(self) = "unused"', "end"]
    lines += ['let announced = println("this module is not imported")']
    lines += ["actor idle() do", "  receive do _ -> () end", "end"] * random.randrange(2)
    return "\n".join(lines) + "\n"


_BUILT_IN_NAMES = ("List", "String", "Int", "Map", "Bool", "Fun")


def rival_impl(modules: list[list[_Item]], names: list[str], random: Random) -> str:
    """Return a module with a copy of an impl that it does not import. The module may be invalid."""
    homes = {item: name for name, items in zip(names[:-1], modules, strict=False) for item in items}
    impls = [item for item in homes if isinstance(item.node, tree.ImplDef)]
    impls = [item for item in impls if not _is_built_in(item.node)]
    if not impls:
        return ""
    impl = random.choice(impls)
    imported = sorted({homes[item] for item in impl.needs} - {homes[impl]})
    text = re.sub(r'"[\w ]*"', '"rival"', impl.text)
    return "".join(f"import {name}\n" for name in imported) + text
