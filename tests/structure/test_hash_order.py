"""No effect of the runtime depends on hash order or on memory addresses.

A simulation can be replayed only if this holds. The order of a set of strings changes with
`PYTHONHASHSEED`, and that of a set of objects with their addresses. Sort such a set before you
iterate over it, or use a dict whose values are None.

The check infers sets from expressions, assignments and annotations in the AST, because a complete
type check takes too long for a test. It does not follow a set into an unannotated parameter.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

RUNTIME = Path(__file__).parents[2] / "meshrt"

ALLOWED = {
    "durable/entities/pages/edits.py: id(parts[at])": "the key of a dict that is never iterated",
    "durable/entities/pages/plan.py: id(first_part)": "the key of a dict",
    "values/collections/dict_versions.py: once_absent": "only counted",
    "durable/entities/schemas/search.py: reader.seen": "only tested for any match",
    "durable/entities/schemas/search.py: row_facts": "sorted by texts that all differ",
    "cluster/sharding/protocol/agreement.py: marker.members": "a tuple with the name of a set",
    "durable/store/view_tables.py: layout.names": "a tuple with the name of a set",
    "durable/store/view_tables.py: other.names": "a tuple with the name of a set",
    "web/http/routes.py: router.routes": "a tuple with the name of a set",
    "web/http/routes.py: self.routes": "a tuple with the name of a set",
    "durable/schema/defaults.py: id(first)": "a member of a set that is never iterated",
    "durable/schema/defaults.py: id(second)": "a member of a set that is never iterated",
    "process/behaviours/unread_events.py: id(deque.popleft(mailbox))": "a member of a set",
    "process/behaviours/unread_events.py: id(message)": "the key of a dict, or a member of a set",
    "process/sockets/batch.py: id(message)": "the key of a dict",
    "sim/events/call_cycles.py: id(awaited)": "the key of a dict",
    "sim/events/call_cycles.py: id(client or request)": "the key of a dict",
    "process/sockets/sharing.py: self._open[key]": "a pair that contains a set",
    "system/forking.py: _owners": "collected into a set of ints",
    "system/forking.py: descriptors - {null}": "a set of ints",
    "values/structural.py: hash(tuple(flat))": "implements `__hash__`",
    "values/structural.py: hash(value)": "implements `__hash__`",
    "values/structural.py: hash(parts)": "implements `__hash__`",
    "values/structural.py: hash(cls.mesh_hash(value))": "implements `__hash__`",
    "values/structural.py: hash(tuple(hashes))": "implements `__hash__`",
    "values/collections/persistent_dict.py: hash(key)": "the key of a dict",
    "values/hashing.py: hash(value)": "numbers and local pids, which hash by value",
}
"""The accepted findings, each with the reason why its order or number has no effect."""

_SET = r"(frozenset|set|WeakSet|AbstractSet)\["
_IS_SET = re.compile(rf"(Final\[|ClassVar\[)?{_SET}")
_HAS_SET_VALUES = re.compile(rf"(Final\[|ClassVar\[)?(default)?dict\[.*, {_SET}")
_SET_METHODS = {"union", "intersection", "difference", "symmetric_difference", "copy"}
_ITERATING = {
    *("list", "tuple", "deque", "iter", "map", "filter", "zip", "enumerate", "chain", "islice"),
    *("join", "extend", "fromkeys", "sum", "str", "repr", "batches"),
}
_BREAKING_TIES = {"sorted", "min", "max", "nlargest", "nsmallest"}
_LEAVES = (ast.Name, ast.Constant, ast.expr_context, ast.alias)
_TABLE_METHODS = {"get", "pop", "setdefault"}


def inner_nodes(tree: ast.AST) -> list[ast.AST]:
    """Return the nodes of `tree`, parents first. Leaving out the leaves saves most of the time."""
    nodes = [tree]
    for node in nodes:
        for field in vars(node).values():
            for child in field if isinstance(field, list) else (field,):
                if isinstance(child, ast.AST) and not isinstance(child, _LEAVES):
                    nodes.append(child)
    return nodes


def name_of(node: ast.AST) -> str:
    """Return `name` for a variable, `.name` for an attribute, and otherwise an empty string."""
    return f".{node.attr}" if isinstance(node, ast.Attribute) else getattr(node, "id", "")


class Sets:
    """The names that hold sets, and those that hold dicts of sets.

    Names have no scopes. Sets of ints are left out, because an int is its own hash.
    """

    def __init__(self) -> None:
        self.sets: set[str] = set()
        self.tables: set[str] = set()
        self.others: set[str] = set()

    def declare(self, name: str, annotation: ast.expr) -> None:
        text = ast.unparse(annotation)
        if "set[int]" in text:
            self.others.add(name)
        elif _IS_SET.match(text):
            self.sets.add(name)
        elif _HAS_SET_VALUES.match(text):
            self.tables.add(name)
        elif text != "Final":
            self.others.add(name)

    def learn(self, nodes: list[ast.AST]) -> None:
        for node in nodes:
            match node:
                case ast.ClassDef(body=body):
                    for field in body:
                        if isinstance(field, ast.AnnAssign):
                            self.declare(f".{name_of(field.target)}", field.annotation)
                case ast.FunctionDef(name=name, returns=ast.expr() as returns):
                    is_property = "property" in map(name_of, node.decorator_list)
                    self.declare(f".{name}" if is_property else f"{name}()", returns)
                case ast.arg(arg=name, annotation=ast.expr() as annotation):
                    self.declare(name, annotation)
                case ast.AnnAssign(target=target, annotation=annotation):
                    self.declare(name_of(target), annotation)
        self.follow_assignments(nodes)

    def follow_assignments(self, nodes: list[ast.AST]) -> None:
        for node in nodes:
            match node:
                case ast.Assign([target, *_], value) | ast.AnnAssign(target, _, value):
                    pairs = [(target, value)]
                    if isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple):
                        pairs = list(zip(target.elts, value.elts, strict=False))
                case ast.NamedExpr(target, value):
                    pairs = [(target, value)]
                case _:
                    continue
            self.sets |= {name_of(to) for to, value in pairs if self.is_set(value)} - self.others
            self.sets.discard("")

    def is_set(self, node: ast.AST | None) -> bool:
        match node:
            case ast.Set() | ast.SetComp() | ast.Call(ast.Name("set" | "frozenset" | "WeakSet")):
                return True
            case ast.BinOp(left, ast.Sub() | ast.BitAnd() | ast.BitOr() | ast.BitXor(), right):
                views = (name_of(getattr(side, "func", side)) for side in (left, right))
                return (
                    self.is_set(left) or self.is_set(right) or bool({".keys", ".items"} & {*views})
                )
            case ast.BoolOp(values=values):
                return any(map(self.is_set, values))
            case ast.IfExp(body=body, orelse=orelse):
                return self.is_set(body) or self.is_set(orelse)
            case ast.Call(ast.Attribute(owner, method)) if method in _SET_METHODS:
                return self.is_set(owner)
            case ast.Call(ast.Attribute(owner, method)) if method in _TABLE_METHODS:
                return name_of(owner) in self.tables
            case ast.Call(function):
                return f"{name_of(function).lstrip('.')}()" in self.sets
            case ast.Subscript(owner):
                return name_of(owner) in self.tables
        return node is not None and name_of(node) in self.sets


def iterated(node: ast.AST) -> list[ast.expr]:
    """Return the operands whose order `node` exposes."""
    match node:
        case ast.For(iter=source) | ast.Starred(source) | ast.YieldFrom(source):
            return [source]
        case ast.FormattedValue(source) | ast.Assign([ast.Tuple() | ast.List()], source):
            return [source]
        case ast.ListComp() | ast.DictComp() | ast.GeneratorExp():
            return [loop.iter for loop in node.generators]
        case ast.Call(ast.Attribute(source, "pop"), []):
            return [source]
        case ast.Call(function, arguments, keywords):
            name = name_of(function).lstrip(".")
            has_key = any(keyword.arg == "key" for keyword in keywords)
            if name in _ITERATING or (name in _BREAKING_TIES and has_key):
                return arguments
    return []


def findings(sources: dict[str, str]) -> Iterator[str]:
    """Yield `file: expression` for each iteration over a set, and each use of `id` or `hash`."""
    modules = {file: inner_nodes(ast.parse(text)) for file, text in sources.items()}
    known = {file: Sets() for file in modules}
    for file, nodes in modules.items():
        known[file].learn(nodes)
    # A module can use the attributes, constants and functions of another one.
    public = re.compile(r"\.[a-z]\w*|[A-Z][A-Z_]+|[a-z]\w*\(\)").fullmatch
    sets = [(name, file) for file, each in known.items() for name in each.sets if public(name)]
    ambiguous = {name for each in known.values() for name in each.others}
    tables = {name for each in known.values() for name in each.tables if public(name)}
    for file, nodes in modules.items():
        here = known[file]
        # The packages of `durable` use the same names for different things.
        package = "/".join(file.split("/")[: 2 if file.startswith("durable/") else 1])
        visible = {name for name, home in sets if name not in ambiguous or home.startswith(package)}
        here.sets |= visible - here.others
        here.tables |= tables - here.others
        here.follow_assignments(nodes)
        harmless: set[ast.AST] = set()
        for node in nodes:
            for source in () if node in harmless else iterated(node):
                if here.is_set(source):
                    yield f"{file}: {ast.unparse(source)}"
            match node:
                case ast.Set(elements):
                    harmless.update(each for each in elements if isinstance(each, ast.Starred))
                case ast.FunctionDef(name="__hash__"):
                    harmless.update(ast.walk(node))
                case (
                    ast.Subscript(slice=key)
                    | ast.Compare(key, [ast.In() | ast.NotIn()])
                    | ast.Call(ast.Attribute(attr="get" | "setdefault"), [key, *_])
                ) if isinstance(key, ast.Call):
                    # A dict keeps the order of insertion, whatever its keys are.
                    harmless.add(key.func)
                case ast.Call(ast.Name("id" | "hash") as function) if function not in harmless:
                    yield f"{file}: {ast.unparse(node)}"
                case ast.keyword("key", ast.Name("id" | "hash")):
                    yield f"{file}: {ast.unparse(node)}"


@pytest.mark.slow
def test_runtime_does_not_depend_on_hash_order_or_addresses() -> None:
    sources = {
        path.relative_to(RUNTIME).as_posix(): path.read_text() for path in RUNTIME.rglob("*.py")
    }
    # A simulation never starts Python workers.
    del sources["python/workers/policy.py"]
    assert sorted(set(findings(sources))) == sorted(ALLOWED)


DEFINITIONS = """
class Node:
    peers: set[str]
    numbers: set[int]
    def __init__(self):
        self.timers: dict[Pid, set[Timer]] = {}
        self.open = set()
"""


@pytest.mark.parametrize(
    "code",
    [
        "for peer in node.peers: peer.close()",
        "names = node.open or ()\nsend([*names])",
        "node.peers.pop()",
        "next(iter(node.peers))",
        "(first, second) = node.peers",
        "min(node.peers, key=len)",
        "', '.join(before.keys() - after.keys())",
        "[timer.due for timer in node.timers.get(pid, ())]",
        "def f(names: frozenset[str]): return list(names | {'a'})",
        "f'{node.peers}'",
        "shards[hash(name) % 8]",
        "heappush(heap, (due, id(timer)))",
        "sorted(tasks, key=id)",
    ],
)
def test_planted_dependence_is_found(code: str) -> None:
    assert len(list(findings({"node.py": DEFINITIONS, "user.py": code}))) == 1


def test_sorted_sets_and_lookups_are_accepted() -> None:
    code = "for x in sorted(node.peers): cache[id(x)] = x in node.open, [*node.numbers]"
    assert not list(findings({"node.py": DEFINITIONS, "user.py": code}))
