"""Shape summaries of standard library functions, derived from their signatures.

By parametricity, a function that never inspects values of a type parameter can return only values
of that type that it received (Wadler, "Theorems for free!", 1989).
"""

from collections.abc import Hashable, Sequence

from meshc.library_table import LIBRARY
from meshc.lower.core import ModuleContext
from meshc.lower.pyast.option_result import ERR, OK, SOME
from meshc.optimize.unboxing.shapes import (
    BOXED,
    LIST,
    MAP,
    SET,
    UNKNOWN,
    Shape,
    Site,
    sequence,
    shape_with_parts,
    table,
    unify,
)
from meshc.types.constraints.stdlib_signatures import library_signature
from meshc.types.terms.term import TCon, TFun, TTuple, TVar, Type
from meshrt.library.functions import LibraryFunction

RESULT = "result"
"""The part label of a function's result."""

_COPYING = frozenset(
    {
        *(f"List.{name}" for name in (
            "all", "any", "chunk", "count", "dedup", "enumerate", "filter", "filter_map", "find",
            "find_index", "find_map", "flat_map", "flatten", "frequencies", "group_by", "index_of",
            "map", "max", "max_by", "min", "min_by", "partition", "reduce", "sort", "sort_by",
            "sum", "uniq_by", "unzip", "windows", "zip",
        )),
        *("Range.step", "Regex.find_all", "Regex.split", "Result.all", "Set.is_subset"),
        *("String.chars", "String.codes", "String.from_codes", "String.split"),
    }
)  # fmt: skip
"""Functions whose arguments can be boxed just for the call, and whose result can be unboxed.

They retain only the items of their collection arguments. A collection that they return is new and
fills its whole buffer.
"""

_MOVING = frozenset(
    {
        *(f"List.{name}" for name in (
            "all", "any", "chunk", "count", "drop_while", "enumerate", "filter", "filter_map",
            "find", "find_index", "find_map", "flat_map", "flatten", "map", "partition", "reduce",
            "take_while", "unzip", "windows", "zip",
        )),
        *("Option.and_then", "Option.map", "Option.ok_or", "Option.unwrap_or"),
        *("Result.all", "Result.and_then", "Result.map", "Result.map_err"),
        *("Result.ok", "Result.unwrap_or"),
    }
)  # fmt: skip
"""Functions that never inspect values of a type parameter. Others hash, compare or format them."""

_FIRST_MOVING = frozenset(
    {
        *(f"List.{name}" for name in ("group_by", "max_by", "min_by", "sort_by", "uniq_by")),
        *("Result.expect", "Result.unwrap"),
    }
)
"""Functions that never inspect values of their first type parameter."""

_FOLLOWED = _COPYING | _MOVING | _FIRST_MOVING
_PAYLOADS = {"Option": (SOME,), "Result": (OK, ERR)}


def argument(at: int) -> Hashable:
    """Return the part label of a function's argument at index `at`."""
    return "argument", at


def library_functions(module: ModuleContext) -> dict[str, LibraryFunction]:
    """Return the summarized functions that a module imports, keyed by their global names."""
    imports = module.names.imports
    # Looking up a function imports its file.
    files = {file for file, _ in imports}
    names = (*_FOLLOWED, "List.get", "List.head", "List.last", "Queue.new")
    functions = (LIBRARY[name] for name in names if LIBRARY.python_modules[name] in files)
    return {
        imports[key]: function
        for function in functions
        if (key := (function.python_module, function.python_name)) in imports
    }


def library_call(
    function: LibraryFunction, operands: Sequence[Shape | None]
) -> tuple[Site, Shape] | None:
    """Infer a standard library call from its signature, or return None if that fails.

    Return a site with the shapes of the arguments and result that may be unboxed, and the full
    shape of the result.
    """
    type_ = library_signature(function.name)
    if type_ is None or len(type_.params) != len(operands):
        return None
    shapes = _Instance(function.name)
    outermost = 0 if function.name in _COPYING else BOXED
    for param_type, operand in zip(type_.params, operands, strict=True):
        unify(shapes.of(param_type, outermost, is_given=True), operand)
    result = shapes.of(type_.result, outermost)
    *arguments, result_collection = (
        shape if isinstance(of, TCon) and of.built_in in ("List", "Map", "Set") else None
        for of, shape in zip((*type_.params, type_.result), (*operands, result), strict=True)
    )
    return Site(arguments, result_collection), result


class _Instance:
    """An instantiation of a signature with shapes, for one call."""

    def __init__(self, name: str) -> None:
        self._name = name
        self._variables: dict[TVar, Shape] = {}

    def of(self, type_: Type, facts: int = BOXED, *, is_given: bool = False) -> Shape:
        """Return the shape for a type. `facts` are added to it if it is a collection."""
        match type_:
            case TVar():
                is_first = not self._variables
                moves = self._name in _MOVING or (is_first and self._name in _FIRST_MOVING)
                return self._variables.setdefault(type_, Shape() if moves else UNKNOWN)
            case TTuple(items):
                return shape_with_parts(dict(enumerate(map(self.of, items))))
            case TFun(params, result):
                parts = {argument(at): self.of(param) for at, param in enumerate(params)}
                return shape_with_parts({**parts, RESULT: self.of(result)})
            case TCon("List", [item], None):
                shape = sequence(self.of(item), facts | LIST)
            case TCon("Map", [_, value], None):
                shape = table(self.of(value), facts | MAP)
            case TCon("Set", _, None):
                shape = table(None, facts | SET)
            case TCon("Option" | "Result" as name, args, None):
                payloads = zip(_PAYLOADS[name], args, strict=True)
                return shape_with_parts({(owner, "_0"): self.of(of) for owner, of in payloads})
            case _:
                return UNKNOWN
        if is_given:
            shape.size = None
        return shape
