"""Procedure cloning: redirects the program's own calls of a public function to a private copy.

Unknown code, such as a Python host or another node, can call a public function with any arguments.
The later passes must assume that these are shared and boxed, also in the function's callees. A
*clone* has only known callers, so the passes treat it as they treat a private function, in
whichever modules its callers are (K. Cooper, M. Hall and K. Kennedy, "Procedure Cloning", 1992):

    def add(tags, tag):                     def __clone_add(tags, tag):
        return tags.add(tag)                    tags[tag] = None
                                                return tags

The code that `main`, an actor or another root can reach calls the clones. The originals remain for
unknown code, and call each other. A private function that both kinds of code call is cloned too.
Until the later passes run, a clone is equal to its original, so any choice of callee is correct.

The *roots* are `main`, the actors, the handlers, the methods and the top-level `let`s. These
functions get no clone:

* A function whose type mentions no collection, Option, Result, type of the program or type
  parameter.
* A function that the program uses as a value, which can have any caller.
* A function that no root can reach. In a library or a node, a public function without callers
  counts as a root, unless it calls a function that the real roots also pass data to.

All callers of a clone share one solution. If one of them keeps its argument, the clone updates that
argument in place for none of them. The code object of a clone has the name and the lines of the
original.
"""

import ast
from collections.abc import Callable, Iterable, Mapping, Sequence

from meshc.lower.core import Cycle, ModuleContext, Statements
from meshc.lower.pyast.facts import Field
from meshc.lower.pyast.names import CLONE_PREFIX
from meshc.lower.pyast.rewriting import is_name, replace, with_parts
from meshc.lower.pyast.walking import walk
from meshc.modules.naming import python_name
from meshc.optimize.linking import Linking, Memo, request
from meshc.types.environment.refs import LibraryRef
from meshc.types.terms.term import TCon, TVar, all_subterms
from meshc.types.typed import Function

type Symbol = tuple[str, str]
"""The Python module of a function, and its name there."""

type _Node = tuple[str, bool, list[Symbol], list[Symbol]]
"""A function's visibility, whether a clone can gain anything, its callees, and its other uses."""

type _Plan = tuple[list[str], list[str], list[str], list[Symbol]]
"""The functions of a module to clone, those that call clones, and the clones that it exports and
imports.
"""

_ROOT, _PUBLIC, _PRIVATE = "root", "public", "private"
_OFFERED = "offered"
"""The visibility of a public function in a program that expects calls from unknown code."""

# The built-in types whose values the later passes can represent or update in a better way.
_OPTIMIZED_TYPES = ("List", "Map", "Option", "Queue", "Result", "Set")


def clone_functions(module: ModuleContext, body: Statements) -> Linking[None]:
    """Add clones to a module, redirect its calls, and set `module.clones` and `module.linked`."""
    home = python_name(module.typed.name)
    imported = _imported_symbols(module)
    if not (imported or any(function.public for function in module.typed.functions)):
        return
    functions = {node.name: node for node in body if isinstance(node, ast.FunctionDef)}
    symbols = imported | {name: (home, name) for name in functions}
    uses = {name: _Uses([node], symbols) for name, node in functions.items()}
    statements = _Uses([node for node in body if _is_root_statement(node)], symbols)
    mentioned = [*statements.callees(), *statements.values]
    graph: dict[Symbol, _Node] = {(home, ""): (_ROOT, False, [], mentioned)}
    for name, (visibility, gains) in _kinds(module, functions).items():
        graph[home, name] = visibility, gains, uses[name].callees(), uses[name].values
    plan: _Plan = yield request(plan_clones, graph)
    cloned, callers, exported, needed = plan
    aliases = {symbol: name for name, symbol in imported.items()}
    module.clones = {CLONE_PREFIX + name: name for name in cloned}
    module.linked = {CLONE_PREFIX + name: (home, name) for name in exported}
    for source, name in needed:
        alias = CLONE_PREFIX + aliases[source, name]
        module.names.imports[source, CLONE_PREFIX + name] = alias
        module.linked[alias] = source, name
    available = {*module.clones, *module.linked}
    module.names.used |= available
    for name in cloned:
        clone = _copy(module, functions[name])
        clone.name = CLONE_PREFIX + name
        body.insert(body.index(functions[name]) + 1, clone)
        uses[name] = _Uses([clone], symbols)
    module.cycles += [Cycle(CLONE_PREFIX + n, of) for n, of in module.cycles if n in cloned]
    for name in callers:
        uses[name].redirect(available)
    # A module can read the fields of a type that it does not import. The analyses know only the
    # types of the modules whose exports have been looked up (`meshc.lower.constructors`).
    for home_of_type in sorted({source for each in uses.values() for source in each.type_homes}):
        if module.linked and home_of_type in module.effects.modules:
            module.exports(home_of_type)


def controls_simulation(module: ModuleContext) -> bool:
    """Return whether `meshrt.sim.code.linking` may run the module's code against another build.

    That build may have other clones, and the values of the module's `let`s are copied to it.
    """
    used = {ref.function.name for ref in module.typed.refs.values() if isinstance(ref, LibraryRef)}
    return any(name.startswith("Sim.") for name in used - {"Sim.note", "Sim.sometimes"})


def _imported_symbols(module: ModuleContext) -> dict[str, Symbol]:
    """Return the names that a module imports from the modules whose clones it may call."""
    if controls_simulation(module):
        return {}
    sources = set(map(python_name, module.others))
    return {alias: key for key, alias in module.names.imports.items() if key[0] in sources}


def _is_root_statement(node: ast.stmt) -> bool:
    """Return whether the functions that a top-level statement mentions belong to the program."""
    match node:
        case ast.Expr(ast.Call(callee)) if is_name(callee, "register_functions"):
            # This offers every public function to other nodes, which are unknown code.
            return False
    return not isinstance(node, ast.FunctionDef)


def _kinds(
    module: ModuleContext, functions: Mapping[str, ast.FunctionDef]
) -> dict[str, tuple[str, bool]]:
    """Return the visibility of each function, and whether a clone of it can gain anything."""
    effects = module.effects
    public = _OFFERED if effects.has_lazy_globals or effects.sends_functions else _PUBLIC
    kinds = dict.fromkeys(functions, (_ROOT, False))
    kinds |= {cycle.name: (_PRIVATE, True) for cycle in module.cycles}
    for function in module.typed.functions:
        name = module.own_exports.names["fn", function.name, function.arity]
        if name in functions and not (function.is_started_by_runtime):
            gains = passes_data(function) and not functions[name].decorator_list
            kinds[name] = public if function.public else _PRIVATE, gains
    return kinds


def passes_data(function: Function) -> bool:
    """Return whether an argument or the result may be a value that the optimizer follows."""
    return any(
        isinstance(type_, TVar)
        or (isinstance(type_, TCon) and type_.built_in in ("", *_OPTIMIZED_TYPES))
        for type_ in all_subterms([function.scheme.type])
    )


class _Uses:
    """The references to known functions in some code.

    Attributes:
        values: The functions that it uses other than by calling them.
        type_homes: The modules that declare the fields that it reads.
    """

    def __init__(self, code: Iterable[ast.AST], symbols: Mapping[str, Symbol]) -> None:
        self._symbols = symbols
        self.type_homes: set[str] = set()
        calls: dict[ast.Call, str] = {}
        counts: dict[str, int] = {}
        bound: set[str] = set()
        for node in (node for root in code for node in walk(root)):
            match node:
                case ast.Name(name, ast.Load()):
                    if name in symbols:
                        counts[name] = counts.get(name, 0) + 1
                case ast.Call(ast.Name(name)) if name in symbols:
                    calls[node] = name
                    counts[name] = counts.get(name, 0) - 1
                case ast.Name(name) | ast.arg(name):
                    bound.add(name)
                case Field() if node.owner is not None and node.owner.module is not None:
                    self.type_homes.add(node.owner.module)
        # The fixed local names of derived functions can shadow a global.
        self._calls = {call: name for call, name in calls.items() if name not in bound}
        self.values = [symbols[n] for n, count in counts.items() if count and n not in bound]

    def callees(self) -> list[Symbol]:
        """Return the functions that the code calls."""
        return [self._symbols[name] for name in dict.fromkeys(self._calls.values())]

    def redirect(self, clones: set[str]) -> None:
        """Modify each call of a function that has one of `clones`, so that it calls the clone."""
        for call, name in self._calls.items():
            if CLONE_PREFIX + name in clones:
                call.func = replace(call.func, id=CLONE_PREFIX + name)


def _copy(module: ModuleContext, function: ast.FunctionDef) -> ast.FunctionDef:
    """Return a deep copy of a function, and record the same facts about its nodes."""
    copies: dict[ast.AST, ast.AST] = {}

    def copy(node: ast.AST) -> ast.AST:
        if node not in copies:
            changed = with_parts(node, copy)
            copies[node] = replace(node) if changed is node else changed
        return copies[node]

    clone = copy(function)
    assert isinstance(clone, ast.FunctionDef)
    module.copy_facts(copies)
    return clone


# ------------------------------------------------------------ the solver


def plan_clones(graphs: Sequence[Mapping[Symbol, _Node]], _memo: Memo) -> list[_Plan]:
    """Choose the clones of a program from the call graph of each module."""
    nodes = {symbol: node for graph in graphs for symbol, node in graph.items()}
    roots = [symbol for symbol, (visibility, *_) in nodes.items() if visibility == _ROOT]
    known = _reachable(nodes, roots, lambda _: True)
    offered = _separate_entries(nodes, known)
    known |= _reachable(nodes, offered, lambda _: True)
    # A function value can have any caller, so a clone of such a function would gain little.
    values = {value for symbol in known for value in nodes[symbol][3]}.union(offered)
    single = {symbol for symbol in known if symbol in values or not nodes[symbol][1]}
    public = [
        symbol for symbol, (visibility, *_) in nodes.items() if visibility in (_PUBLIC, _OFFERED)
    ]
    cloned = known & _reachable(nodes, public, lambda symbol: symbol not in single)
    calls = [(caller, callee) for caller in known for callee in nodes[caller][2]]
    plans: dict[str, tuple[set[str], set[str], set[str], set[Symbol]]] = {
        home: (set(), set(), set(), set()) for home, _ in nodes
    }
    for caller, callee in calls:
        if callee in cloned:
            plans[callee[0]][0].add(callee[1])
            plans[caller[0]][1].add(caller[1])
            if caller[0] != callee[0]:
                plans[callee[0]][2].add(callee[1])
                plans[caller[0]][3].add(callee)
    return [(sorted(a), sorted(b), sorted(c), sorted(d)) for a, b, c, d in plans.values()]


def _separate_entries(nodes: Mapping[Symbol, _Node], known: set[Symbol]) -> list[Symbol]:
    """Return the functions that only unknown code calls, such as those that a library offers.

    They count as roots, unless their shared arguments could reach a function that a real root uses.
    """
    users: dict[Symbol, list[Symbol]] = {}
    for symbol, (_, _, callees, values) in nodes.items():
        for used in {*callees, *values} - {symbol}:
            users.setdefault(used, []).append(symbol)
    harmful: set[Symbol] = set()
    waiting = [symbol for symbol in known if nodes[symbol][1]]
    while waiting:
        if (symbol := waiting.pop()) not in harmful:
            harmful.add(symbol)
            waiting += (user for user in users.get(symbol, ()) if user not in known)
    return [
        symbol
        for symbol, (visibility, *_) in nodes.items()
        if visibility == _OFFERED and symbol not in users and symbol not in harmful
    ]


def _reachable(
    nodes: Mapping[Symbol, _Node], start: list[Symbol], accepts: Callable[[Symbol], bool]
) -> set[Symbol]:
    """Return the functions that `start` can reach through the functions that pass `accepts`."""
    reached: set[Symbol] = set()
    waiting = [*start]
    while waiting:
        symbol = waiting.pop()
        if symbol not in reached and symbol in nodes and accepts(symbol):
            reached.add(symbol)
            _, _, callees, values = nodes[symbol]
            waiting += [*callees, *values]
    return reached
