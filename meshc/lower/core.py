"""The heart of lowering: one `Lowerer` a Python function, and tables of rules by node type.

Mesh is made of expressions, Python of statements. An expression is lowered in one of two
ways. `value` gives a Python expression and appends to `out` the statements that must run
before it; `into` puts the value where a *destination* says: returned, assigned to a name,
or dropped. Constructs with blocks (`if`, `case`, loops, `receive`) have their natural form
as statements, so their rule is an `into` rule, and `value` gives them a temporary.

Order of evaluation: when a later operand needs statements, the values of earlier ones are
first saved in temporaries (`values`).

Rules register themselves with `@value_rule` and `@into_rule`; the modules of this package
that hold them import this one, never each other's insides.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple

from meshc.effects import Effects, Unit
from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.facts import Inspecting, KeyedEntry, KeyedOperation, KeyIn, Operation
from meshc.lower.pyast.global_names import Exports, Key, plan
from meshc.lower.pyast.names import Globals, Locals
from meshc.lower.pyast.native_types import is_plain_key
from meshc.lower.pyast.queries import all_names, is_stable
from meshc.lower.pyast.rewriting import replace
from meshc.modules.naming import python_name
from meshc.ranges.analysis import Ranges
from meshc.ranges.intervals import Interval
from meshc.source import Span
from meshc.syntax import tree
from meshc.types.environment.refs import ActorRef, Dictionary, FunctionRef, Passed, Ref
from meshc.types.terms.term import TCon, TVar, Type
from meshc.types.typed import Function, TypedModule
from meshrt.library import LibraryFunction

Statements = list[ast.stmt]

Optimization = Literal[
    "specialize",
    "ranges",
    "typed-operations",
    "inline-stdlib",
    "inline-callbacks",
    "sequence-assignments",
    "ownership",
    "unboxing",
    "loop-variables",
    "unwrap-results",
    "lazy-split",
    "inline-comprehensions",
    "inline-send",
]
"""The name of an optimization. `meshc.optimize.pipeline` describes them."""


@dataclass(frozen=True, slots=True)
class Assign:
    """Destination: the value becomes the value of a local."""

    name: str


class _Marker:
    __slots__ = ()


RETURN = _Marker()
"""Destination: the value is returned from the function; nothing runs after it."""
DISCARD = _Marker()
"""Destination: the value is not wanted."""

Destination = Assign | _Marker


@dataclass(slots=True)
class Local:
    """What a Mesh name means inside a function: a Python expression, and for a named
    nested function its first clause (whose colour decides how it is called)."""

    value: ast.expr
    nested: tree.FunctionDef | None = None


class Cycle(NamedTuple):
    """Functions or actors of a module that call one another in tail position, and the Python name
    of the loop that they become (`meshc.lower.loops.mutual_recursion`)."""

    name: str
    members: dict[FunctionRef | ActorRef, str]


@dataclass(slots=True)
class ModuleContext:
    """What all functions of a module share."""

    typed: TypedModule
    effects: Effects
    names: Globals
    python: AstBuilder
    own: Exports
    others: dict[str, Exports]
    constants: dict[str, tuple[str, ast.expr]]
    ranges: Ranges
    cycles: list[Cycle]
    enabled: Collection[Optimization] = ()
    library_calls: dict[ast.expr, tuple[LibraryFunction, list[ast.expr]]] = field(
        default_factory=dict
    )
    """What stands for calls of functions that only make a list of something: who goes through it
    may go through that (`meshc.lower.stdlib_inliner`)."""
    value_types: dict[ast.expr, Type | None] = field(default_factory=dict)
    """The types of expressions that have been lowered."""
    positions: dict[ast.expr, Interval] = field(default_factory=dict)
    """Between which bounds the indices of lists lie."""
    plain_makers: set[ast.expr] = field(default_factory=set)
    """What is called to make a map or set whose keys are plain."""
    inlining_stack: list[tree.Block] = field(default_factory=list)
    """The bodies of named functions that are just being lowered as those of loops."""
    inlined: set[str] = field(default_factory=set)
    """The Python names of functions whose bodies stand in loops."""
    discarded_results: dict[tree.Node, Ending] = field(default_factory=dict)
    """Closures that are processes or tests, so that nobody gets what they give."""
    portable: list[ast.AST] = field(default_factory=list)
    """The emitted functions and lambdas of units that travel."""
    entries: dict[Span, int] = field(default_factory=dict)
    """In code that is to be measured, the line number that says that a block was entered
    (`meshc.syntax.coverage_branches`)."""

    def is_enabled(self, optimization: Optimization) -> bool:
        """Return whether an optimization is switched on."""
        return optimization in self.enabled

    def exports(self, module: str) -> Exports:
        """The Python names of the definitions of a project module."""
        if module == self.typed.name:
            return self.own
        found = self.others.get(module)
        if found is None:
            found = self.others[module] = plan(self.effects.modules[module])
        return found

    def definition(self, module: str, key: Key) -> str:
        """The global that holds a definition of this or another project module."""
        name = self.exports(module).names[key]
        if module == self.typed.name:
            return name
        return self.names.import_name(python_name(module), name)

    def imported(self, module: str, key: Key) -> str | None:
        """As `definition`; None if no code has named it."""
        name = self.exports(module).names[key]
        return (
            name
            if module == self.typed.name
            else self.names.imports.get((python_name(module), name))
        )

    def private_functions(self) -> dict[str, Function]:
        """Those that no code calls but this module's, by their Python names."""
        return {
            self.own.names["fn", function.name, function.arity]: function
            for function in self.typed.functions
            if function.is_private
        }

    def has_impl(self, trait: str) -> bool:
        """Whether the program has an impl of a trait of the language, for whatever type."""
        modules = self.effects.modules.values()
        return any(impl.trait == trait for module in modules for impl in module.impls)

    def has_plain_keys(self, type_: Type | None) -> bool:
        """Whether a type is that of a map or set whose keys can be looked up in its dict."""
        return (
            isinstance(type_, TCon)
            and type_.module is None
            and type_.name in ("Map", "Set")
            and is_plain_key(type_.args[0], self.effects.modules)
        )

    def reopened(self, function: ast.FunctionDef) -> Lowerer:
        """The state with which a finished function gets more code."""
        names = Locals(self.names, None)
        names.used = all_names(function)
        return Lowerer(self, names, None, False)

    def in_cycle(self, ref: object) -> bool:
        """Whether `ref` is one of the functions that become one loop."""
        return any(ref in cycle.members for cycle in self.cycles)

    def import_module(self, module: str) -> str:
        """The global that holds another project module itself."""
        package, name = python_name(module).rsplit(".", 1)
        return self.names.import_name(package, name, name + "_module")

    def runtime(self, module: str, name: str) -> str:
        """The global under which a name of the runtime is imported. User names never
        collide with it: `reserve` has kept it free."""
        return self.names.import_reserved(module, name)


ModulePass = Callable[[ModuleContext, Statements], None]
"""A pass that rewrites the functions among the top-level statements of a module, in place."""

Ending = tuple[str, str]
"""The function of the runtime, by its module and name, that ends what is run with what a `?` has
found: where nobody gets a result, the report has the line of the `?`."""

PROCESS_ENDING: Ending = ("meshrt.crash_report", "end_process")
TEST_ENDING: Ending = ("meshrt.std.test", "end_test")


@dataclass(slots=True)
class Tail:
    """The function whose self tail calls are jumps: who is called, and its parameters.
    `observed` says that other code reads them at any time (a `terminate` clause). `front` is the
    variable for the items that it puts before its own result
    (`meshc.lower.loops.tail_modulo_cons`)."""

    ref: FunctionRef | ActorRef | tree.FunctionDef
    params: list[str]
    observed: bool = False
    front: str | None = None


class DictionaryScope(NamedTuple):
    """The dictionary parameters around, by their Python names: functions for methods, and the
    decoders, the encoders and the zeros of type parameters."""

    methods: dict[Dictionary, str]
    decoders: dict[TVar, str]
    encoders: dict[TVar, str]
    zeros: dict[TVar, str]


class Lowerer:
    """State while one Python function is made."""

    def __init__(
        self, module: ModuleContext, names: Locals, unit: Unit | None, suspends: bool
    ) -> None:
        self.module = module
        self.names = names
        self.unit = unit
        self.suspends = suspends
        self.has_me = suspends
        self.py = module.python
        self.types = module.typed.types
        self.refs = module.typed.refs
        self.env: dict[str, Local] = {}
        self.tail: Tail | None = None
        self.in_python_loop = False
        self.rebinds = False
        self.void = False
        # Statements in tail position whose value is replaced by `()`.
        self.discarded: set[tree.Node] = set()
        self.ending: Ending | None = None
        self.told = DictionaryScope({}, {}, {}, {})

    # -- the two ways

    def value(self, node: tree.Expr | ast.expr, out: Statements) -> ast.expr:
        """A Python expression for the value of `node`; what must run before goes to `out`."""
        if isinstance(node, ast.expr):
            return node
        before = self.py.at(node.span)
        rule = VALUE_RULES.get(type(node))
        if rule is not None:
            result = rule(self, node, out)
        else:
            name = self.names.claim("value")
            INTO_RULES[type(node)](self, node, Assign(name), out)
            result = self.py.name(name)
        if node in self.module.typed.bodies:
            result = self.py.attribute(result, "body")
        else:
            self.module.value_types[result] = self.types.get(node)
        self.py.back(before)
        return result

    def into(self, node: tree.Expr, dest: Destination, out: Statements) -> None:
        """Evaluate `node` and put its value where `dest` says."""
        before = self.py.at(node.span)
        void = self.void
        if void and dest is RETURN and self._may_fail(node):
            self.void = False
        rule = INTO_RULES.get(type(node))
        if node in self.module.typed.bodies:
            self.finish(self.value(node, out), dest, out)
        elif rule is not None:
            rule(self, node, dest, out)
        else:
            self.finish(VALUE_RULES[type(node)](self, node, out), dest, out)
        self.void = void
        self.py.back(before)

    def _may_fail(self, node: tree.Expr) -> bool:
        """Whether a value may be an `Err`, which an actor must not end with unseen."""
        type_ = self.types.get(node)
        return isinstance(type_, TVar) or (isinstance(type_, TCon) and type_.name == "Result")

    def finish(self, value: ast.expr, dest: Destination, out: Statements) -> None:
        """Deliver an expression to a destination."""
        py = self.py
        if isinstance(dest, Assign):
            out.append(py.assign(dest.name, value))
        elif dest is DISCARD:
            if not is_stable(value):
                out.append(py.expression(value))
        elif self.void:
            if not is_stable(value):
                out.append(py.expression(value))
            if self.tail is not None:
                out.append(py.return_(None))
        else:
            out.append(py.return_(value))

    def finish_unit(self, dest: Destination, out: Statements) -> None:
        """Deliver `()`."""
        self.finish(self.py.constant(None), dest, out)

    def values(self, nodes: Sequence[tree.Expr | ast.expr], out: Statements) -> list[ast.expr]:
        """The values of several operands, evaluated in order."""
        results: list[ast.expr] = []
        for node in nodes:
            more: Statements = []
            value = self.value(node, more)
            if more:
                self.save(results, out)
                out.extend(more)
            results.append(value)
        return results

    def save(self, values: list[ast.expr], out: Statements) -> None:
        """Evaluate `values` now, leaving names or constants in the list."""
        for i, value in enumerate(values):
            if not is_stable(value):
                values[i] = self.saved(value, out)

    def saved(self, value: ast.expr, out: Statements, hint: str = "value") -> ast.expr:
        """`value` in a local, unless it can be repeated as it is."""
        if is_stable(value):
            return value
        name = self.names.claim(hint)
        out.append(self.py.assign(name, value))
        local = self.py.name(name)
        self.module.value_types[local] = self.type_of(value)
        return local

    def named(self, value: ast.expr, hint: str = "value") -> tuple[ast.expr, ast.expr]:
        """`value`, to be evaluated first, and what stands for it from then on in the same
        expression."""
        if is_stable(value):
            return value, value
        name = self.names.claim(hint)
        return self.py.walrus(name, value), self.py.name(name)

    def temporary(self, hint: str = "value") -> str:
        return self.names.claim(hint)

    # -- blocks

    def block(self, block: tree.Block, dest: Destination, out: Statements) -> None:
        """The statements of a block, with a scope of their own."""
        saved = self.env
        self.env = dict(saved)
        self.enter(block.span, out)
        BLOCK_RULE[0](self, block, dest, out)
        self.env = saved

    def enter(self, start: Span, out: Statements) -> None:
        """Where code is measured, note that a branch is taken."""
        line = self.module.entries.get(start)
        if line is not None:
            out.append(ast.Pass(lineno=line, col_offset=0))

    def block_statements(self, block: tree.Block, dest: Destination) -> Statements:
        """A block as a list of its own."""
        out: Statements = []
        self.block(block, dest, out)
        return out

    def bind(self, name: str, value: ast.expr, out: Statements) -> None:
        """Bind a Mesh name to a new local that gets `value`."""
        local = self.names.claim(name)
        out.append(self.py.assign(local, value))
        self.env[name] = Local(self.py.name(local))

    def declare(self, name: str) -> str:
        """A new local for a Mesh name that something else will assign."""
        local = self.names.claim(name)
        self.env[name] = Local(self.py.name(local))
        return local

    # -- facts

    def ref(self, node: tree.Node) -> Ref | None:
        return self.refs.get(node)

    def type_of(self, node: tree.Node | ast.expr) -> Type | None:
        if isinstance(node, ast.AST):
            return self.module.value_types.get(node)
        return self.types.get(node)

    def is_keyed(self, table: tree.Node | ast.expr) -> bool:
        """Whether a node is a map or set whose keys are plain."""
        return self.module.has_plain_keys(self.type_of(table))

    def keyed(self, value: ast.expr) -> ast.expr:
        """A call of a method, a subscript or an `in`, marked if it is about a table whose keys are
        plain."""
        match value:
            case ast.Call(Operation(table) as method) if self.is_keyed(table):
                return replace(value, func=KeyedOperation(**vars(method)))
            case ast.Compare(_, [ast.In()], [table]) if self.is_keyed(table):
                return replace(value, ops=[KeyIn()])
            case ast.Subscript(table) if self.is_keyed(table):
                return KeyedEntry(**vars(value))
        return value

    def noted(self, value: ast.expr, node: tree.Node) -> ast.expr:
        """The value of a node, among the `plain_makers` if it is a call of one."""
        if isinstance(value, ast.Call) and self.is_keyed(node):
            self.module.plain_makers.add(value.func)
        return value

    def passed(self, node: tree.Node) -> Sequence[Passed | None]:
        """What `node` passes for the dictionary parameters of the function that it means."""
        return self.module.typed.dictionaries.get(node, ())

    def type_name(self, node: tree.Node | ast.expr) -> str | None:
        """The name of a node's type if that is one of the language; None for any other."""
        type_ = self.type_of(node)
        return type_.name if isinstance(type_, TCon) and type_.module is None else None

    def runtime(self, module: str, name: str) -> str:
        return self.module.runtime(module, name)

    def inspected(self, function: str, values: list[ast.expr], kind: str | None) -> ast.expr:
        """A call of `display`, `equal` or `less` with values whose type is called `kind`."""
        name = self.py.name(self.runtime("meshrt.values", function))
        return self.py.call(
            Inspecting(**vars(name)) if kind in ("List", "Map", "Set") else name, values
        )

    def adopted(self, items: ast.expr) -> ast.expr:
        """The Mesh list that takes a Python list over."""
        cls = self.py.name(self.runtime("meshrt.values.collections.list", "List"))
        return self.py.operation(cls, "adopt", [items])

    def process(self) -> ast.expr:
        """The running process."""
        if self.has_me:
            return self.py.name("me")
        return self.py.call(self.runtime("meshrt.process", "current"), [])


ValueRule = Callable[[Lowerer, Any, Statements], ast.expr]
IntoRule = Callable[[Lowerer, Any, Destination, Statements], None]
BlockRule = Callable[[Lowerer, tree.Block, Destination, Statements], None]

VALUE_RULES: dict[type, ValueRule] = {}
INTO_RULES: dict[type, IntoRule] = {}
BLOCK_RULE: list[BlockRule] = []


def value_rule(*kinds: type) -> Callable[[ValueRule], ValueRule]:
    """Register the rule that gives nodes of these kinds as an expression."""

    def register(rule: ValueRule) -> ValueRule:
        for kind in kinds:
            VALUE_RULES[kind] = rule
        return rule

    return register


def into_rule(*kinds: type) -> Callable[[IntoRule], IntoRule]:
    """Register the rule that gives nodes of these kinds as statements."""

    def register(rule: IntoRule) -> IntoRule:
        for kind in kinds:
            INTO_RULES[kind] = rule
        return rule

    return register
