"""Assertions of the checked build, which tests the type checker and the optimizer's analyses.

The checked build is the unoptimized code, with every value passed through a call:

    total = mesh_assertions.check(add(mesh_assertions.check(n, 0), 1), 1)

The second argument is the number of a *site*, a row in a table with the source position, the
inferred type and the predicted range. The code does not rely on these predictions.
`tests.checked_build.assertions` compares them with the values.

Each name that a `let`, a pattern or a parameter binds is a site too. The arms of a match are tried
one by one, where other builds use a decision tree that omits the last test. These places have no
assertions:

* A number, `Bool`, atom, `()` or closure literal, and a name that denotes a workflow or a step.
* The result of a tail call of Mesh code, which must remain a tail call. The callee and the first
  caller that is not in tail position check it.
* An expression with an implicit conversion. The parameter or binding that receives it is checked.
* The guards of a `receive`, which also see the messages that are meant for other arms.
"""

import ast
from collections.abc import Iterator, Mapping
from pathlib import Path

from meshc.lower.pyast.builder import AstBuilder
from meshc.lower.pyast.names import Globals
from meshc.ranges.analysis import ranges
from meshc.syntax import tree
from meshc.syntax.tail_calls import tail_callees
from meshc.syntax.walk import descendants
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.environment.refs import LibraryRef, VariantRef, target_of
from meshc.types.terms.term import TCon, TFun, TTuple, Type, children, prune
from meshc.types.typed import TypedModule
from meshrt.library.types import LIBRARY_TYPES

ROOT = str(Path(__file__).parents[2])

# Workers and built programs do not start through the launcher, so each module extends the path.
_IMPORT = """\
if {root!r} not in __import__("sys").path:
    __import__("sys").path.append({root!r})
from tests.checked_build.assertions import Assertions as NAME
"""

_LITERALS = (tree.Int, tree.Float, tree.Bool, tree.Unit, tree.Atom, tree.Closure)

# The values of these constructs come from their blocks, which have assertions of their own.
_CONTROL = tree.Branching | tree.Loop | tree.LoopExit

_Term = tuple[str, str, tuple[int, ...]]
_ANY: _Term = ("variable", "", ())


class Assertions:
    """The builder of the assertions of one module. It implements `meshc.lower.assertions`.

    Args:
        typed: The module.
        modules: All modules of the program, by name.
        python: The builder of the module's Python AST.
        names: The module's global names.
    """

    def __init__(
        self,
        typed: TypedModule,
        modules: Mapping[str, TypedModule],
        python: AstBuilder,
        names: Globals,
    ) -> None:
        self._typed = typed
        self._ranges = ranges(typed)
        self._python = python
        self._class_name = names.claim("MeshAssertions")
        self._name = names.claim("mesh_assertions")
        self._types = _TypeTable(modules)
        self._sites: list[tuple[int, ...]] = []
        self._patterns: dict[tree.Node, list[tree.Pattern]] = {}
        # The type of a converted expression may be that before or after its conversion.
        self._unchecked: set[tree.Node] = set(typed.coercions)
        # These names have function types, but denote definitions.
        self._unchecked |= typed.durable_names
        for node in descendants(typed.tree):
            match node:
                case tree.Let(pattern=pattern):
                    self._patterns[node] = [pattern]
                case (
                    tree.Arm(pattern=pattern, body=body) | tree.For(pattern=pattern, body=body)
                ) if pattern is not None:
                    self._patterns[body] = [pattern]
                case tree.Clause() | tree.ActorDef() | tree.Handler() | tree.MethodSignature():
                    if node.body is not None:
                        self._patterns[node.body] = [param.pattern for param in node.params]
                case tree.Receive(arms=arms) | tree.Messages(arms=arms):
                    # A guard also sees the messages that are meant for other arms, of any type.
                    guards = [arm.guard for arm in arms if arm.guard is not None]
                    self._unchecked.update(part for guard in guards for part in descendants(guard))

    def check_value(self, value: ast.expr, node: tree.Node) -> ast.expr:
        """Return an expression that asserts the predictions for `node` and evaluates to `value`."""
        if isinstance(node, _LITERALS) or node in self._unchecked or node not in self._typed.types:
            return value
        return self._call("check", [value], node)

    def needs_value(self, node: tree.Expr, *, is_returned: bool) -> bool:
        """Return whether an expression must be lowered to a value, so that it can be asserted.

        A tail call of Mesh code must remain a tail call. The callee asserts the result instead,
        and so does the first caller that is not in tail position.
        """
        if isinstance(node, _CONTROL | tree.PythonCode):
            return False
        callees = tail_callees(tree.Block(node.span, (node,)), lambda link: link.op in ("::", "<>"))
        return not is_returned or all(map(self._is_built_in, callees))

    def bindings(self, binder: tree.Block | tree.Let) -> Iterator[tuple[str, tree.Pattern]]:
        """Yield the names that a `let` or the head of a block binds, each with its pattern."""
        for pattern in self._patterns.get(binder, ()):
            for part in descendants(pattern):
                if isinstance(part, tree.PName | tree.PAs) and part not in self._typed.refs:
                    yield part.name, part

    def division(self, node: tree.Binary, dividend: ast.expr, divisor: ast.expr) -> list[ast.stmt]:
        """Return the assertion that a division leaves no remainder, if that is predicted."""
        if node not in self._ranges.exact or node in self._unchecked:
            return []
        return [self._python.expression(self._call("check_exact", [dividend, divisor], node))]

    def raise_unmatched(self, subject: ast.expr, last_arm: tree.Node) -> ast.stmt:
        """Return the statement that runs if no arm of an exhaustive match matches `subject`."""
        return self._python.raise_(self._call("fail_unmatched", [subject], last_arm))

    def definition(self) -> list[ast.stmt]:
        """Return the statements that create the module's assertions. Call it after lowering."""
        python, types = self._python, self._types
        tables = (tuple(types.terms), tuple(types.declarations.items()), tuple(self._sites))
        arguments = [python.constant(value) for value in (self._typed.source.path, *tables)]
        imports = ast.parse(_IMPORT.replace("NAME", self._class_name).format(root=ROOT)).body
        return [*imports, python.assign(self._name, python.call(self._class_name, arguments))]

    def _is_built_in(self, callee: tree.Expr) -> bool:
        return isinstance(target_of(self._typed.refs.get(callee)), LibraryRef | VariantRef)

    def _call(self, method: str, values: list[ast.expr], node: tree.Node) -> ast.expr:
        self._sites.append(
            (
                *self._typed.source.position(node.span.start),
                self._types.index(self._typed.types.get(node)),
                *self._ranges.of(node),
            )
        )
        python = self._python
        number = python.constant(len(self._sites) - 1)
        return python.method(python.name(self._name), method, [*values, number])


class _TypeTable:
    """The types of a module's sites, in the format of `tests.checked_build.assertions.Term`.

    Equal types share a row, because a type can be exponentially larger as a tree than as a graph.
    """

    def __init__(self, modules: Mapping[str, TypedModule]) -> None:
        self.terms: dict[_Term, int] = {_ANY: 0}
        self.declarations: dict[str, object] = {}
        self._modules = modules
        # Each entry keeps its type alive, so that the `id` stays unique.
        self._indices: dict[int, tuple[Type, int]] = {}
        self._variables = 0

    def index(self, type_: Type | None) -> int:
        """Return the row of a type, and add the type and its declarations if necessary."""
        if type_ is None:
            return self.terms[_ANY]
        type_ = prune(type_)
        if id(type_) not in self._indices:
            row = self.terms.setdefault(self._term(type_), len(self.terms))
            self._indices[id(type_)] = type_, row
        return self._indices[id(type_)][1]

    def _term(self, type_: Type) -> _Term:
        parts = tuple(map(self.index, children(type_)))
        if isinstance(type_, TTuple | TFun):
            return "tuple" if isinstance(type_, TTuple) else "function", "", parts
        if not isinstance(type_, TCon):
            self._variables += 1
            return "variable", f"T{self._variables}", ()
        if type_.built_in == "Tuple" and type_.args:
            return self._term(prune(type_.args[0]))
        if type_.module is None:
            return ("library", type_.name, parts) if type_.name in LIBRARY_TYPES else _ANY
        info = self._modules[type_.module].interface.types.get(type_.name)
        if isinstance(info, StructInfo):
            constructors = [tuple(info.fields.values())]
        elif isinstance(info, SumInfo) and info.python is None:
            constructors = [variant.payload for variant in info.variants.values()]
        else:
            return _ANY
        name = type_.stored_name
        if name not in self.declarations:
            # The placeholder stops the recursion of a recursive type.
            self.declarations[name] = None
            fields = tuple(tuple(map(self.index, types)) for types in constructors)
            self.declarations[name] = tuple(map(self.index, info.variables)), fields
        return "declared", name, parts
