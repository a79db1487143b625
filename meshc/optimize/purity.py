"""Which emitted code is *silent*: it cannot panic, and does nothing but compute values and change
variables of its function. Nobody can tell when such code runs. Whatever is not known here is not
silent; that memory or the stack may run out does not count."""

from __future__ import annotations

import ast
from collections.abc import Iterable

from meshc.lower.constructors import constructors
from meshc.lower.core import ModuleContext, Statements
from meshc.lower.pyast.builder import CHANGING, ENTRY, KEY_IN, KEY_NOT_IN, KEYED, METHOD
from meshc.lower.pyast.queries import is_positive, measured
from meshc.lower.pyast.walking import parts_of
from meshc.types.constraints.stdlib_signatures import library
from meshc.types.terms.term import TCon

# Emitted code calls them only with what they take.
_FUNCTIONS = frozenset({
    "abs", "bool", "chr", "float", "format", "int", "len", "ord", "range", "str", "Map", "Range",
    "Set", "ZeroDivisor", "view", "float_text", "parsed_float", "parsed_int", "split_at_blanks",
    "split_at_lines", "truncate", "wrap", "math_ceil", "math_cos", "math_floor", "math_log",
    "math_sin", "no_logarithm", "sqrt",
})  # fmt: skip

_GOING_THROUGH = frozenset(
    {"enumerate", "list", "listed", "max", "min", "reversed", "sorted", "sum", "zip"}
)

_METHODS = frozenset({
    "adopt", "append", "between", "closed", "concat", "drop", "extend", "keys", "pairs", "prepend",
    "take", "to_python", "values", "count", "endswith", "find", "isalpha", "isascii", "isdigit",
    "join", "ljust", "lower", "lstrip", "partition", "removeprefix", "removesuffix", "replace",
    "rjust", "rstrip", "split", "startswith", "strip", "upper", "captures", "find_all", "is_match",
})  # fmt: skip

# These are silent unless the program has its own impls of `_ASKED`.
_ASKING_METHODS = frozenset({"add", "delete", "get", "pop", "put", "remove"})
_ASKING_FUNCTIONS = frozenset({"compare", "display", "equal", "less"})
_ASKED = ("Display", "Debug", "Eq", "Hash", "Ord")

_VERSIONS = frozenset({
    "add", "append", "concat", "delete", "merge", "prepend", "push", "put", "remove", "replaced",
    "union",
})  # fmt: skip

_HARMLESS = _GOING_THROUGH | _ASKING_FUNCTIONS | {"divide", "panic", "println", "remainder"}

_FORMS = (
    *(ast.Name, ast.Constant, ast.Attribute, ast.Subscript, ast.Slice),
    *(ast.Tuple, ast.List, ast.Dict),
    *(ast.BinOp, ast.BoolOp, ast.UnaryOp, ast.Compare, ast.IfExp, ast.NamedExpr, ast.ListComp),
    *(ast.JoinedStr, ast.FormattedValue, ast.operator, ast.boolop, ast.unaryop, ast.cmpop),
    *(ast.Assign, ast.AugAssign, ast.Expr, ast.If, ast.While, ast.Pass, ast.Break, ast.Continue),
)  # fmt: skip

# A Float is divided by a `ZeroDivisor` in place of 0.0.
_TOTAL = (ast.Add, ast.Sub, ast.Mult, ast.Div, ast.BitAnd, ast.BitOr, ast.BitXor)

_COLLECTIONS = ("List", "Map", "Range", "Set", "String")


class PurityAnalysis:
    """Answers for the code of one module, of which `body` are the statements."""

    def __init__(self, module: ModuleContext, body: Statements) -> None:
        self._module = module
        self._functions = {
            node.name: node
            for node in body
            if isinstance(node, ast.FunctionDef) and not node.decorator_list
        }
        imports = module.names.imports
        total = ((f.python_module, f.python_name) for f in library().values() if f.total)
        self._silent = {*_FUNCTIONS, *constructors(module), *filter(None, map(imports.get, total))}
        self._may_ask = not any(map(module.has_impl, _ASKED))
        self._calls: dict[str, set[str] | None] = {}

    def holds(self, code: Iterable[ast.AST]) -> bool:
        """Whether some code is silent. To return from its function is not."""
        called = self._called(code, may_return=False)
        if called is None:
            return False
        waiting = list(called)
        for name in waiting:
            if name not in self._calls:
                self._calls[name] = self._called(self._functions[name].body, may_return=True)
            more = self._calls[name]
            if more is None:
                return False
            waiting += more - called
            called |= more
        return True

    def is_collection(self, items: ast.expr) -> bool:
        """Whether to go through a value is silent: an `Iter` computes its items, or reads them from
        a file."""
        match items:
            case ast.List() | ast.ListComp() | ast.Tuple() | ast.Constant():
                return True
            case ast.Call(ast.Name("enumerate" | "reversed" | "zip"), lists):
                return all(map(self.is_collection, lists))
            case ast.Call(
                ast.Name(
                    "list"
                    | "listed"
                    | "range"
                    | "stepped"
                    | "sorted"
                    | "split_at_blanks"
                    | "split_at_lines"
                )
            ):
                return True
            case ast.Call(
                ast.Attribute(_, "keys" | "pairs" | "split" | "to_python" | "values") as method
            ):
                return isinstance(method, METHOD)
        type_ = self._module.value_types.get(items)
        return isinstance(type_, TCon) and type_.module is None and type_.name in _COLLECTIONS

    def may_make_versions(self, call: ast.Call) -> bool:
        """Whether a call may give another version of a collection."""
        match call.func:
            case ast.Name(name):
                return name not in self._silent and name not in _HARMLESS
            case ast.Attribute(_, name) as method if isinstance(method, METHOD):
                return not isinstance(method, CHANGING) and name.removesuffix("_owned") in _VERSIONS
        return measured(call) is None

    def _called(self, code: Iterable[ast.AST], *, may_return: bool) -> set[str] | None:
        """The functions of the module that some code calls, if it is silent otherwise."""
        called: set[str] = set()
        left = list(code)
        while left:
            node = left.pop()
            match node:
                case ast.Call(ast.Name(name)) if name in self._functions:
                    called.add(name)
                case ast.Call():
                    if not self._is_silent_call(node):
                        return None
                case ast.For(iter=items) | ast.comprehension(iter=items):
                    if not self.is_collection(items):
                        return None
                case ast.BinOp(_, op, right) | ast.AugAssign(_, op, right) if not isinstance(
                    op, _TOTAL
                ):
                    if not is_positive(right):
                        return None
                case ast.Return() if may_return:
                    pass
                case ast.In() | ast.NotIn():
                    if not (self._may_ask or isinstance(node, KEY_IN | KEY_NOT_IN)):
                        return None
                case _ if isinstance(node, ENTRY) or not isinstance(node, _FORMS):
                    return None
            left += parts_of(node)
        return called

    def _is_silent_call(self, call: ast.Call) -> bool:
        match call.func, call.args:
            case ast.Name("divide" | "remainder"), [_, divisor]:
                return is_positive(divisor)
            case ast.Name("max" | "min"), [_, _]:
                return True
            case ast.Name("listed"), [items, _]:
                return self.is_collection(items)
            case ast.Name(name), lists if name in _GOING_THROUGH:
                return all(map(self.is_collection, lists))
            case ast.Name(name), _:
                return name in self._silent or (self._may_ask and name in _ASKING_FUNCTIONS)
            case ast.Attribute(_, "extend" | "join") as method, [items]:
                return isinstance(method, METHOD) and self.is_collection(items)
            case ast.Attribute(_, name) as method, _ if isinstance(method, METHOD):
                name = name.removesuffix("_owned")
                may_ask = self._may_ask or isinstance(method, KEYED)
                return name in _METHODS or (may_ask and name in _ASKING_METHODS)
        return measured(call) is not None
