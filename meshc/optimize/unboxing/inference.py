"""Shape inference for the statements and expressions of generated functions.

It includes the constraints for the collection methods and functions that generated code calls.
"""

import ast
from collections.abc import Hashable, Iterable, Sequence

from meshc.lower.constructors import constructed_class, constructors
from meshc.lower.core import ModuleContext, Statements
from meshc.lower.pyast.facts import Changing, Field, Inspecting, Method, Operation, Storage
from meshc.lower.pyast.option_result import ERR, variant_test
from meshc.lower.pyast.queries import is_small_count, loaded_names
from meshc.lower.pyast.rewriting import is_name, stored_names
from meshc.lower.pyast.walking import parts_of, walk
from meshc.modules.naming import ENTRY
from meshc.optimize.cloning import controls_simulation
from meshc.optimize.linking import Linking
from meshc.optimize.unboxing.deferred import Deferred
from meshc.optimize.unboxing.linked_shapes import link_shapes
from meshc.optimize.unboxing.shapes import (
    ANY_SIZE,
    AT,
    BOXED,
    CHANGED,
    EACH,
    ESCAPED,
    ITERATED,
    LIST,
    MAP,
    QUEUE,
    SEARCHED,
    SET,
    UNKNOWN,
    Shape,
    Site,
    Sites,
    add_flags,
    escape,
    has,
    part,
    sequence,
    shape_with_parts,
    table,
    unify,
)
from meshc.optimize.unboxing.stdlib_summaries import (
    RESULT,
    argument,
    library_call,
    library_functions,
)

ITEM_ACCESSORS = ("List.get", "List.head", "List.last")

SHARING = frozenset({"append", "between", "concat", "drop", "prepend", "tail"})
"""List methods whose result shares the receiver's buffer. Their `_in_place` forms do too."""

IN_PLACE = {
    "append_in_place": "item_appended",
    "concat_in_place": "items_appended",
    "push_in_place": "item_appended",
    "with_item_in_place": "item_set",
    "rest_in_place": "front_dropped",
}
"""Methods that mutate a list or queue, with the equivalent helpers for a Python list or deque."""

CONSUMING = frozenset({"drop_in_place", "prepend_in_place", "tail_in_place"})
"""Methods that mutate the front of a list, which for a Python list costs as much as a copy."""

_TABLES = {"Map": MAP, "Set": SET}


def plain_name(method: str) -> str:
    return method.removesuffix("_in_place")


def infer_shapes(module: ModuleContext, body: Statements) -> Linking[Sites]:
    """Infer shapes for a module's functions and return their collection sites.

    Other top-level statements count as unknown code.
    """
    followed = {*module.private_functions(), *(cycle.name for cycle in module.cycles)}
    # Skip unreferenced functions, since nothing would constrain their shapes.
    followed &= {name for node in body for name in loaded_names(node) - {getattr(node, "name", "")}}
    followed |= module.linked.keys()
    if _has_private_lets(module):
        followed |= _lets(module)
    inference = _Inference(module, {name: Shape() for name in followed})
    for node in body:
        if isinstance(node, ast.FunctionDef):
            inference.top_level(node)
        else:
            escape(*map(inference.tracked.get, loaded_names(node)))
    if module.linked:
        clones = {symbol: inference.tracked[name] for name, symbol in module.linked.items()}
        yield from link_shapes(module.typed.name, clones, inference.deferred)
    else:
        inference.deferred.solve()
    return inference.sites


def _has_private_lets(module: ModuleContext) -> bool:
    """Return whether only the module's own code reads and assigns its top-level `let`s."""
    typed, effects = module.typed, module.effects
    # The value of a lazy `let` passes through the runtime. The REPL assigns the `let`s of an input,
    # and keeps those of a module when it replaces the module's code.
    if not typed.globals or effects.has_lazy_globals or effects.is_interactive:
        return False
    return typed.name == ENTRY or not controls_simulation(module)


def _lets(module: ModuleContext) -> set[str]:
    return {name for key, name in module.own_exports.names.items() if key[0] == "let"}


class _Inference:
    """The shape inference visitor.

    Variables are identified by name alone within a top-level function and its nested functions.
    """

    def __init__(self, module: ModuleContext, followed: dict[str, Shape]) -> None:
        self._module = module
        self._library = library_functions(module)
        # With a user-defined iterator, a loop may pass its iterable to an impl.
        self._loops_call = module.has_impl("Iterable") or module.has_impl("Iterator")
        self.sites: Sites = {}
        self.deferred = Deferred()
        self.tracked = followed
        self._lets = _lets(module)
        self._classes = constructors(module)
        self._empty = {"ABSENT", "NONE", *(n for n, c in self._classes.items() if not c.labels)}
        self._globals = module.names.used
        self._variables: dict[str, Shape] = {}
        self._result: Shape | None = None
        self._failed: frozenset[str] = frozenset()
        """Variables that are known to hold a failure, and therefore contain no success payload."""

    def site(
        self, node: ast.AST, operands: Sequence[Shape | None], result: Shape | None
    ) -> Shape | None:
        """Record the shapes at a node, unifying repeated occurrences. Return `result`."""
        previous = self.sites.get(node)
        if previous is not None:
            operands = [unify(*pair) for pair in zip(previous.operands, operands, strict=True)]
            result = unify(previous.result, result)
        self.sites[node] = Site(operands, result)
        return result

    def top_level(self, function: ast.FunctionDef) -> None:
        self._variables = {}
        for node in walk(function):
            if isinstance(node, ast.arg):
                self._declare(node.arg)
            elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
                self._declare(node.id)
            elif isinstance(node, ast.FunctionDef) and node is not function:
                self._declare(node.name)
        unify(self.tracked.get(function.name, UNKNOWN), self._function(function))

    def _declare(self, name: str) -> None:
        if name in self._lets:
            self._variables[name] = self.tracked.get(name, UNKNOWN)
        elif name in self._globals:
            # The same name may refer to the global elsewhere in the function.
            self._variables[name] = escape(self.tracked.get(name))
        elif name not in self._variables:
            self._variables[name] = Shape()

    def is_variable(self, name: str) -> bool:
        return name in self._variables

    def _function(self, node: ast.FunctionDef | ast.Lambda) -> Shape:
        parameters = node.args
        parts: dict[Hashable, Shape | None] = {
            argument(at): self._variables[arg.arg] for at, arg in enumerate(parameters.args)
        }
        defaults = [
            *zip(reversed(parameters.args), reversed(parameters.defaults), strict=False),
            *zip(parameters.kwonlyargs, parameters.kw_defaults, strict=True),
        ]
        for parameter, default in defaults:
            unify(self._variables[parameter.arg], self.value(default) if default else UNKNOWN)
        if isinstance(node, ast.Lambda):
            parts[RESULT] = self.value(node.body)
        else:
            outer, self._result = self._result, Shape()
            self._block(node.body)
            parts[RESULT], self._result = self._result, outer
        shape = shape_with_parts(parts)
        decorators = getattr(node, "decorator_list", ())
        return escape(shape, *map(self.value, decorators)) if decorators else shape

    def _closure(self, node: ast.FunctionDef | ast.Lambda) -> Shape | None:
        """Return the shape of a closure.

        It includes the captured variables, which may be serialized with the closure to another OS
        process.
        """
        parameter_names = {parameter.arg for parameter in node.args.args}
        names = loaded_names(node).intersection(self._variables) - parameter_names
        captured = shape_with_parts({(node, name): self._variables[name] for name in sorted(names)})
        return unify(self._function(node), captured)

    # ------------------------------------------------------------ statements

    def _block(self, body: Iterable[ast.stmt]) -> None:
        for node in body:
            self._statement(node)

    def _statement(self, node: ast.stmt) -> None:
        match node:
            case ast.Assign([target], value):
                self._store(target, self.value(value))
            case ast.AugAssign(ast.Name(name), _, value):
                target_shape = self._name(name)
                add_flags(target_shape, CHANGED)
                unify(part(target_shape, EACH), part(self.value(value), EACH))
            case ast.Return(value):
                unify(self._result, None if value is None else self.value(value))
            case ast.Expr(value):
                self.value(value)
            case ast.If(test, then, orelse):
                self.value(test)
                for branch, holds in ((then, True), (orelse, False)):
                    before = self._enter_branch(test, holds, branch)
                    self._block(branch)
                    self._failed = before
            case ast.For(target, items, body, orelse):
                self._store(target, self.items(items))
                self._block([*body, *orelse])
            case ast.FunctionDef(name):
                unify(self._variables[name], self._closure(node))
            case ast.AsyncFunctionDef():
                outer, self._result = self._result, UNKNOWN
                self._unknown(node)
                self._result = outer
            case _:
                self._unknown(node)

    def _enter_branch(
        self, test: ast.expr, holds: bool, branch: Iterable[ast.AST]
    ) -> frozenset[str]:
        """Record any failure that a branch's test implies. Return the previous `_failed`."""
        before = self._failed
        match variant_test(test):
            case ast.Name(name), succeeds if succeeds != holds:
                if not any(name in stored_names(node) for node in branch):
                    self._failed = before | {name}
        return before

    def _store(self, target: ast.expr, value: Shape | None) -> None:
        match target:
            case ast.Name(name):
                unify(self._name(name), value)
            case ast.Tuple(targets):
                for at, inner in enumerate(targets):
                    self._store(inner, part(value, at))
            case ast.Subscript(container, index):
                container_shape = self.value(container)
                add_flags(container_shape, CHANGED)
                escape(self.value(index))
                unify(
                    part(container_shape, AT),
                    part(value, EACH) if isinstance(index, ast.Slice) else value,
                )
            case _:
                unify(self.value(target), value)

    def _unknown(self, node: ast.AST) -> Shape:
        for inner in parts_of(node):
            if isinstance(inner, ast.expr):
                escape(self.value(inner))
            elif isinstance(inner, ast.stmt):
                self._statement(inner)
            else:
                self._unknown(inner)
        return UNKNOWN

    # ------------------------------------------------------------ expressions

    def value(self, node: ast.expr) -> Shape | None:
        """Infer the shape of an expression."""
        match node:
            case ast.Constant():
                return None
            case ast.Name("EMPTY_LIST"):
                empty = sequence(None, LIST)
                empty.size = 0
                return self.site(node, [], empty)
            case ast.Name(name) if name in self._failed:
                return shape_with_parts({(ERR, "_0"): part(self._name(name), (ERR, "_0"))})
            case ast.Name(name):
                return self._name(name)
            case ast.Call():
                return self._call(node)
            case ast.Attribute():
                return self._attribute(node)
            case ast.Subscript():
                return self._subscript(node)
            case ast.Compare():
                self._compare(node)
                return None
            case ast.IfExp(test, then, orelse):
                self.value(test)
                return unify(self.value(then), self.value(orelse))
            case ast.BinOp(left, ast.Add(), right):
                both = part(self.value(left), EACH), part(self.value(right), EACH)
                return None if None in both else sequence(unify(*both))
            case ast.BinOp(ast.List() as items, ast.Mult(), count):
                escape(self.value(count))
                return sequence(self.items(items))
            case ast.NamedExpr(target, inner):
                self._store(target, self.value(inner))
                return self._name(target.id)
            case ast.BoolOp(_, operands):
                return unify(*map(self.value, operands))
            case ast.UnaryOp(ast.Not(), operand):
                self.value(operand)
                return None
            case ast.Tuple(items) if not any(isinstance(item, ast.Starred) for item in items):
                return shape_with_parts(dict(enumerate(map(self.value, items))))
            case ast.List(items):
                return sequence(unify(*map(self.value, items)))
            case ast.Dict(keys, values):
                escape(*map(self.value, filter(None, keys)))
                return table(unify(*map(self.value, values)))
            case ast.ListComp(item, loops):
                for loop in loops:
                    self._store(loop.target, self.items(loop.iter))
                    for condition in loop.ifs:
                        self.value(condition)
                return sequence(self.value(item))
            case ast.Lambda():
                return self._closure(node)
            case ast.YieldFrom(call):
                return self.value(call)
        return self._unknown(node)

    def _name(self, name: str) -> Shape | None:
        shape = self._variables.get(name) or self.tracked.get(name)
        return shape or (None if name in self._empty else UNKNOWN)

    def _attribute(self, node: ast.Attribute) -> Shape | None:
        base_shape = self.value(node.value)
        if isinstance(node, Field):
            return part(base_shape, (node.owner, node.attr)) if node.owner else escape(base_shape)
        if isinstance(node, Storage):
            return self.site(
                node, [base_shape], base_shape if node.attr in ("items", "entries") else None
            )
        return None if node.attr in ("__class__", "mesh_tag") else escape(base_shape)

    def _subscript(self, node: ast.Subscript) -> Shape | None:
        container_shape = self.value(node.value)
        escape(self.value(node.slice))
        match node.slice:
            case ast.Slice():
                return container_shape and sequence(part(container_shape, EACH))
            case ast.Constant(int(at)) if at >= 0:
                return part(container_shape, at)
        return part(container_shape, AT)

    def _compare(self, node: ast.Compare) -> None:
        operands = [self.value(operand) for operand in (node.left, *node.comparators)]
        match node.ops:
            case [ast.In() | ast.NotIn()]:
                escape(operands[0], part(operands[1], EACH))
                add_flags(operands[1], SEARCHED)
            case [ast.Eq() | ast.NotEq()]:
                # Lowering emits `==` only where Python's equality is correct for both boxed and
                # unboxed values.
                self.deferred.compared.append(unify(*operands))
            case [ast.Is() | ast.IsNot()]:
                pass
            case _:
                escape(*operands)

    def _call(self, node: ast.Call) -> Shape | None:
        if node.keywords or any(isinstance(arg, ast.Starred) for arg in node.args):
            return self._unknown(node)
        function = node.func
        if isinstance(function, ast.Attribute) and not isinstance(function, Field):
            return self.method(node, function)
        if not (isinstance(function, ast.Name) and self.is_variable(function.id)):
            if (cls := constructed_class(node, self._classes)) is not None:
                constructor = self._classes[cls]
                labels = [(constructor.owner, slot) for slot in constructor.labels]
                return shape_with_parts(dict(zip(labels, map(self.value, node.args), strict=True)))
            if isinstance(function, ast.Name) and function.id not in self.tracked:
                return self.function(node, function.id)
        called = self.value(function)
        for at, operand in enumerate(node.args):
            unify(part(called, argument(at)), self.value(operand))
        return part(called, RESULT)

    def items(self, node: ast.expr) -> Shape | None:
        """Return the shape of the items that iterating over an expression yields."""
        iterable = self.value(node)
        if self._loops_call and not _is_python_list(node):
            return escape(iterable)
        add_flags(iterable, ITERATED)
        return part(iterable, EACH)

    # ------------------------------------------------------------ runtime functions

    def function(self, node: ast.Call, name: str) -> Shape | None:
        """Infer a call to a global that is neither a private function nor a constructor."""
        match name, node.args:
            case (("len" | "no_item" | "type"), [container, *index]):
                self.value(container)
                escape(*map(self.value, index))
                return None
            case "index_in", [container, item]:
                return escape(part(self.value(container), EACH), self.value(item))
            case "panic", [text]:
                escape(self.value(text))
                return None
            case (("list" | "list_in_chunks" | "reversed"), [items, *length]):
                escape(*map(self.value, length))
                return sequence(self.items(items))
            case "enumerate", [items]:
                return sequence(shape_with_parts({1: self.items(items)}))
            case "zip", lists:
                return sequence(shape_with_parts(dict(enumerate(map(self.items, lists)))))
            case (
                (
                    (
                        "sum"
                        | "float_sum"
                        | "min"
                        | "max"
                        | "ascending"
                        | "sorted"
                        | "frequencies_of"
                    ),
                    [items],
                )
                | ("index_of_extreme", [_, items])
                | ("text_of_codes", [items])
            ):
                escape(self.items(items))
                return table(UNKNOWN) if name == "frequencies_of" else UNKNOWN
            case (("by_keys" | "by_plain_keys"), [values, keys]):
                escape(self.items(keys))
                return sequence(self.items(values))
            case "group_by_keys", [values, keys]:
                escape(self.items(keys))
                group = sequence(self.items(values), LIST)
                groups = self._constructor(node, table(group, MAP))
                self.deferred.following += [(group, groups), (groups, group)]
                return groups
            case (("Map" | "Set"), []):
                return self._constructor(node, table(None, _TABLES[name]))
            case (("Map" | "Set"), [entries]):
                return self._boxed_dict(node, name, entries)
        return self._of_library(node, name)

    def _of_library(self, node: ast.Call, name: str) -> Shape | None:
        operands = [self.value(arg) for arg in node.args]
        function = self._library.get(name)
        if function is not None and function.name in ITEM_ACCESSORS:
            escape(*operands[1:])
            return self.site(node, operands, part(operands[0], AT))
        if function is not None and function.name == "Queue.new":
            return self.site(node, [], sequence(None, QUEUE))
        if isinstance(node.func, Inspecting):
            for operand in operands:
                add_flags(operand, ESCAPED)
            return self.site(node, operands, UNKNOWN)
        inferred = None if function is None else library_call(function, operands)
        if inferred is None:
            return escape(*operands)
        site, result = inferred
        self._constructor(node, site.result, site.operands)
        return result

    def _constructor(
        self, node: ast.Call, shape: Shape | None, operands: Sequence[Shape | None] = ()
    ) -> Shape | None:
        """Record a call that creates a new value. A table stays boxed unless it has native keys."""
        if has(shape, MAP | SET) and node.func not in self._module.native_constructors:
            add_flags(shape, BOXED)
        return self.site(node, operands, shape)

    def _boxed_dict(self, node: ast.Call, kind: str, entries: ast.expr) -> Shape | None:
        shape = self.value(entries)
        add_flags(shape, _TABLES[kind])
        return self.site(node, [shape], shape)

    # ------------------------------------------------------------ methods

    def method(self, node: ast.Call, method: ast.Attribute) -> Shape | None:
        """Infer a method call."""
        name, args = method.attr, node.args
        if not isinstance(method, Operation):
            return self._python_method(node, method)
        if is_name(method.value, "List"):
            return self._new_list(node, name)
        if isinstance(method.value, ast.Name) and method.value.id in _TABLES:
            return self._new_table(node, method.value.id, name)
        if name == "to_python":
            return self._copy(node, method.value)
        receiver = self.value(method.value)
        operands = [receiver, *map(self.value, args)]
        if name == "take" and len(args) == 1 and not is_small_count(args[0]):
            # The result may be the list itself, returned in constant time, so the two share a
            # shape.
            escape(operands[1])
            return self.site(node, operands, unify(receiver, sequence(None, LIST)))
        for rules in (self._of_list, self._of_table):
            result = rules(name, operands)
            if result is not None:
                return self.site(node, operands, result)
        return escape(*operands)

    def _python_method(self, node: ast.Call, method: ast.Attribute) -> Shape | None:
        """Return the shape of a method call on a Python object."""
        receiver = self.value(method.value)
        match method, node.args:
            case Changing(_, "append"), [item]:
                unify(part(receiver, EACH), self.value(item))
            case Changing(_, "extend"), [items]:
                unify(part(receiver, EACH), self.items(items))
            case Changing(_, "pop"), [key, _]:
                escape(self.value(key))
            case Method(_, "fromkeys" | "join"), [items]:
                return escape(receiver, self.items(items))
            case _:
                return escape(receiver, *map(self.value, node.args))
        add_flags(receiver, CHANGED)
        return self.site(node, [receiver], None)

    def _new_list(self, node: ast.Call, name: str) -> Shape | None:
        if name != "adopt":
            return escape(*map(self.value, node.args))
        (items,) = node.args
        source_shape = self.value(items)
        add_flags(source_shape, CHANGED)
        list_shape = sequence(part(source_shape, EACH), LIST)
        if isinstance(items, ast.List):
            is_known = not any(isinstance(item, ast.Starred) for item in items.elts)
            list_shape.size = len(items.elts) if is_known else ANY_SIZE
        return self.site(node, [source_shape], list_shape)

    def _new_table(self, node: ast.Call, kind: str, name: str) -> Shape | None:
        if name not in ("of_list", "from_pairs"):
            return escape(*map(self.value, node.args))
        item = self.items(node.args[0])
        escape(part(item, 0) if kind == "Map" else item)
        return self._constructor(
            node, table(part(item, 1) if kind == "Map" else None, _TABLES[kind])
        )

    def _copy(self, node: ast.Call, items: ast.expr) -> Shape | None:
        """Infer `items.to_python()`. A version created only for this call needs no box."""
        match items:
            case ast.Call(Operation(of, name), args) if plain_name(name) in SHARING:
                operands = [self.value(of), *map(self.value, args)]
                self._put_into(plain_name(name), operands)
                self.site(items, operands, None)
                return sequence(part(operands[0], EACH))
        receiver = self.value(items)
        return self.site(node, [receiver], sequence(part(receiver, EACH)))

    @staticmethod
    def _put_into(name: str, operands: list[Shape | None]) -> None:
        """Constrain the arguments of a method that returns a new version of a list."""
        receiver, *args = operands
        if name == "concat":
            unify(receiver, *args)
        elif name in ("append", "prepend", "push", "with_item"):
            escape(*args[:-1])
            unify(part(receiver, EACH), args[-1])
        else:
            escape(*args)

    def _of_list(self, name: str, operands: list[Shape | None]) -> Shape | None:
        receiver = operands[0]
        if name in IN_PLACE:
            self._put_into(plain_name(name), operands)
            add_flags(receiver, CHANGED)
            return receiver
        if name in CONSUMING:
            self._put_into(plain_name(name), operands)
            add_flags(receiver, CHANGED)
            new_list = sequence(part(receiver, EACH), LIST)
            self.deferred.following.append((receiver, new_list))
            self.deferred.copied.append((receiver, new_list))
            return new_list
        if name == "front":
            return part(receiver, EACH)
        if plain_name(name) in SHARING or name in ("push", "with_item", "rest"):
            self._put_into(plain_name(name), operands)
            add_flags(receiver, BOXED)
            return receiver
        if name == "take":
            self._put_into(name, operands)
            new_list = sequence(part(receiver, EACH), LIST)
            self.deferred.following.append((receiver, new_list))
            return new_list
        return None

    def _of_table(self, name: str, operands: list[Shape | None]) -> Shape | None:
        receiver, *args = operands
        match plain_name(name), args:
            case "get", [key, default]:
                escape(key)
                return unify(part(receiver, AT), default)
            case (("keys" | "values" | "pairs"), _):
                escape(*args)
                add_flags(receiver, ITERATED)
                value = part(receiver, AT)
                pair = shape_with_parts({0: UNKNOWN, 1: value})
                return sequence({"keys": UNKNOWN, "values": value, "pairs": pair}[name])
            case "with_values", [values]:
                add_flags(receiver, ITERATED)
                new_table = table(part(values, EACH), MAP)
                self.deferred.following.append((receiver, new_table))
                return new_table
            case "intersection", [other]:
                add_flags(unify(receiver, other), ITERATED)
                new_table = table(None, SET)
                self.deferred.following.append((receiver, new_table))
                return new_table
            case (("put" | "add" | "delete" | "remove"), [key, *value]):
                escape(key)
                unify(part(receiver, AT), *value)
            case (("merge" | "union" | "difference"), [other]):
                add_flags(unify(receiver, other), ITERATED)
            case _:
                return None
        add_flags(receiver, CHANGED if name.endswith("_in_place") else BOXED)
        return receiver


def _is_python_list(node: ast.expr) -> bool:
    """Return whether iterating over `node` is certain not to call user code."""
    if isinstance(node, ast.Call):
        return isinstance(node.func, Operation) and node.func.attr in (
            "pairs",
            "to_python",
            "values",
        )
    return isinstance(node, ast.List | ast.ListComp)
