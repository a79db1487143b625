"""Conservative reachability: all code that an expression may run, outside of steps and workflows.

`meshc.types.declarations.reachable_code` finds the calls that are evident. This search must not
miss any, and relies on two facts instead of tracing values:

* The inputs of a workflow or a view are storable, so they contain no functions. It can only call
  the functions that its code, or the initializer of a top-level value that it reads, mentions. The
  search treats each mention as a call.
* For the same reason, each value has a type that occurs in that code. A call that is dispatched at
  run time may reach the impls of all those types. This is rapid type analysis (D. Bacon and
  P. Sweeney, "Fast Static Analysis of C++ Virtual Function Calls", OOPSLA 1996).

Some constructs call code without naming it:

* A dictionary argument calls its methods if the code found so far calls one of that name.
* An operator, an interpolation, a `for` loop or a bound of a library function calls the registered
  impls of the operands' types and of their components, because the runtime selects them by class.
  On a type parameter, it calls the impls of every type that occurs in the code found so far.
* A type that contains a map or a set calls `Eq` and `Hash` of the keys, because decoding a stored
  value hashes them.

A generic helper is thus judged by the arguments that the body passes, and not by its other callers.
The search ignores the `Display` calls that format the message of a panic, because the run does not
continue after them.
"""

from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Final

from meshc.syntax import tree
from meshc.syntax.walk import children
from meshc.types.constraints.iteration import ItemBound
from meshc.types.constraints.stdlib_signatures import library_function
from meshc.types.constraints.traits import TraitBound
from meshc.types.declarations.declarations import pattern_names
from meshc.types.declarations.reachable_code import (
    FUNCTION_REFS,
    Modules,
    PassedMethods,
    Step,
    Use,
    definitions_of,
)
from meshc.types.dictionaries.passing import parameters
from meshc.types.environment.builtin_traits import BUILT_IN_TRAITS, RUNTIME_TRAITS
from meshc.types.environment.declarations import field_types
from meshc.types.environment.global_env import GlobalEnv
from meshc.types.environment.refs import (
    Dictionary,
    DynamicMethodRef,
    FunctionRef,
    GlobalRef,
    LibraryRef,
)
from meshc.types.environment.traits import Head, ImplInfo, head_of
from meshc.types.resolution.operators import OPERATOR_TRAITS
from meshc.types.terms.term import KEY, Scheme, TCon, Type, free_variables, prune
from meshc.types.terms.term import children as subterms
from meshc.types.typed import TypedModule
from meshrt.library.functions import LibraryFunction

# The traits whose impls the runtime may call in order to provide a trait. It compares and hashes
# maps and sets by their keys, which `_add_types` covers.
_RELATED: Final = {
    **{trait: (trait,) for trait in RUNTIME_TRAITS},
    **dict.fromkeys(("Display", "Debug"), ("Display", "Debug")),
    **dict.fromkeys(("Iterable", "Iterator"), ("Iterable", "Iterator")),
    "Ord": ("Ord", "Eq"),
    KEY: ("Eq", "Hash"),
}

_Dispatch = tuple[str, str | None]
"""A trait key and a method. None means the methods that the runtime itself calls."""


class PossibleCode:
    """A search for the code that some expressions may run. Iterate over it once.

    It yields each node, and each function that a node may call without naming it. Nearer code comes
    first. Each function is entered once.

    Args:
        world: The declarations that are visible to the module that is being checked.
        modules: The modules whose code is followed.
        with_values: Whether to enter the functions that are mentioned without being called.
        children_of: Returns the children of a node that the search visits.
    """

    def __init__(
        self,
        world: GlobalEnv,
        modules: Modules,
        *,
        with_values: bool = True,
        children_of: Callable[[TypedModule, tree.Node], list[tree.Node]] = lambda _, n: children(n),
    ) -> None:
        self._children_of = children_of
        self._world = world
        self._modules = modules
        self._with_values = with_values
        # An entry without a `ref` is a clause or an initializer. Any other is an implicit call.
        self._queue: deque[Use] = deque()
        self._entered: set[tree.Node] = set()
        self._calls: dict[tree.Node, tree.Call | tree.Pipe] = {}
        self._passed = PassedMethods()
        self._seen_types: set[int | Head] = set()
        self._classes: set[str] = set()
        self._generic_calls: dict[_Dispatch, Use] = {}
        self._dispatched: set[tuple[ImplInfo, str]] = set()

    def add(self, root: tree.Node, module: TypedModule, path: tuple[Step, ...] = ()) -> None:
        """Schedule a clause or an initializer, unless it is scheduled already."""
        if root not in self._entered:
            self._entered.add(root)
            self._queue.append(Use(root, None, module, path))

    def add_clauses(self, clauses: Iterable[tree.FunctionDef], module: TypedModule) -> PossibleCode:
        """Schedule the clauses of a function, and return the search."""
        for definition in clauses:
            self.add(definition.clause, module)
        return self

    def __iter__(self) -> Iterator[Use]:
        while self._queue:
            use = self._queue.popleft()
            if use.ref is None:
                yield from self._walk(use)
            else:
                yield use
                self._follow(use, "may call")
            if not self._queue:
                # The types that have appeared since can make a call reach further impls.
                for dispatch, call in list(self._generic_calls.items()):
                    self._dispatch(call, dispatch, self._classes)

    def _walk(self, root: Use) -> Iterator[Use]:
        module, stack = root.module, [root.node]
        while stack:
            node = stack.pop()
            use = Use(node, module.target(node), module, root.path)
            if isinstance(node, tree.Call | tree.Pipe):
                # A pipe shares its callee with the call on its right, which lacks an argument.
                self._calls.setdefault(node.callee, node)
            if self._with_values or not self._is_function_value(use):
                yield use
                self._add_types(use)
                self._follow(use, "calls" if self._is_called(node) else "refers to")
                self._follow_syntax(use)
                stack += reversed(self._children_of(module, node))

    def _is_called(self, node: tree.Node) -> bool:
        return node in self._calls or not isinstance(node, tree.Name | tree.Field)

    def _is_function_value(self, use: Use) -> bool:
        if isinstance(use.node, tree.Closure | tree.FunctionDef):
            return True
        return isinstance(use.ref, FUNCTION_REFS) and not self._is_called(use.node)

    # ------------------------------------------------------------ calls

    def _follow(self, use: Use, verb: str) -> None:
        """Schedule the code that `use.ref` refers to."""
        node, ref, module, path = use
        if isinstance(ref, FunctionRef) and is_checked(self._modules, ref.module):
            owner = self._modules[ref.module]
            definitions = definitions_of(owner, ref)
            if not definitions[0].kind:
                for definition in definitions:
                    self.add(definition.clause, owner, (*path, Step(node, ref.name, module, verb)))
        elif isinstance(ref, GlobalRef) and is_checked(self._modules, ref.module):
            owner = self._modules[ref.module]
            for let in initializers(owner, ref):
                self.add(let.value, owner, (*path, Step(node, ref.name, module, "reads")))
        elif isinstance(ref, LibraryRef):
            for trait in bounds_of(ref.function):
                self._call_runtime(use, trait, self._operands(use))
        elif isinstance(ref, DynamicMethodRef):
            functions = (*(function for _, function in ref.functions), ref.otherwise)
            self._pass(use, map(LibraryRef, filter(None, functions)))

    def _follow_syntax(self, use: Use) -> None:
        """Schedule the functions that a node calls without naming them."""
        node, module = use.node, use.module
        self._pass(use, self._passed.callees(use))
        if isinstance(node, tree.Interpolation):
            for part in node.parts:
                if not isinstance(part, str):
                    if part in module.interpolated:
                        self._pass(use._replace(node=part), [module.interpolated[part].function])
                    self._call_runtime(use._replace(node=part), "Display", [part])
        elif isinstance(node, tree.Binary) and node.op in OPERATOR_TRAITS:
            self._call_runtime(use, OPERATOR_TRAITS[node.op], [node.left, node.right])
        elif isinstance(node, tree.Unary) and node.op == "-":
            self._call_runtime(use, "Neg", [node.operand])
        elif isinstance(node, tree.For):
            self._call_runtime(use._replace(node=node.iterable), "Iterable", [node.iterable])

    def _pass(self, use: Use, functions: Iterable[FunctionRef | LibraryRef]) -> None:
        """Schedule calls of functions. The caller has provided those in dictionary parameters."""
        self._queue += (use._replace(ref=function) for function in functions)

    def _operands(self, use: Use) -> Sequence[tree.Node] | None:
        """Return nodes whose types cover the values that a library function gets, or None."""
        if use.module.target(use.node) != use.ref:
            return None
        call = self._calls.get(use.node)
        if call is not None:
            return [call, *use.module.application(call)[1]]
        return [use.node] if isinstance(use.node, tree.Name | tree.Field) else None

    # ------------------------------------------------------------ impls

    def _call_runtime(self, use: Use, trait: str, operands: Sequence[tree.Node] | None) -> None:
        """Schedule the impls that the runtime may call to provide `trait` for `operands`.

        None means values of any type.
        """
        if any(map(self._world.traits.impls_of, _RELATED.get(trait, ()))):
            types = [None] if operands is None else map(use.module.types.get, operands)
            self._call_for_types(use, trait, list(types))

    def _call_for_types(self, use: Use, trait: str, types: Sequence[Type | None]) -> None:
        parts = list(parts_of(self._world, self._modules, filter(None, types), set()))
        is_generic = None in types or bool(free_variables(filter(None, types)))
        for related in _RELATED[trait]:
            if is_generic:
                self._generic_calls.setdefault((related, None), use)
            self._dispatch(use, (related, None), self._classes_of(parts))

    def _dispatch(self, use: Use, dispatch: _Dispatch, classes: set[str]) -> None:
        """Schedule the methods that a dispatch selects for values of `classes`."""
        trait, method = dispatch
        for impl in self._world.traits.impls_of(trait):
            if impl.class_name not in classes:
                continue
            if method is not None:
                self._call_method(use, impl, method)
            elif impl.is_registered:
                for name in BUILT_IN_TRAITS[trait].methods:
                    self._call_method(use, impl, name)
                if trait == "Iterable":
                    # The runtime then advances the result, which can have any type.
                    self._generic_calls.setdefault(("Iterator", None), use)

    def _call_method(self, use: Use, impl: ImplInfo, name: str) -> None:
        overload = impl.method(name)
        if overload is None or (impl, name) in self._dispatched:
            return
        self._dispatched.add((impl, name))
        self._pass(use, [overload.ref])
        # The runtime passes no dictionaries.
        self._look_up(use, parameters(overload.type))

    def _look_up(self, use: Use, dictionaries: Iterable[Dictionary]) -> None:
        """Schedule the methods that the defaults of dictionaries may find by class."""
        for needed in dictionaries:
            if isinstance(needed.method, DynamicMethodRef):
                for method in needed.method.traits:
                    self._generic_calls.setdefault((method.trait, method.method), use)
            for other in self._world.traits.impls_of(needed.trait) if "." in needed.trait else ():
                for method_name in other.names():
                    self._generic_calls.setdefault((needed.trait, method_name), use)

    def _add_types(self, use: Use) -> None:
        """Record the types of a node's value. Any map or set among them may hash its keys."""
        type_ = use.module.types.get(use.node)
        if type_ is not None:
            parts = list(parts_of(self._world, self._modules, [type_], self._seen_types))
            self._classes |= self._classes_of(parts)
            for part in parts:
                if isinstance(part, TCon) and part.built_in in ("Map", "Set"):
                    self._call_for_types(use, KEY, part.args[:1])

    def _classes_of(self, types: Iterable[Type]) -> set[str]:
        return set(map(self._world.class_name, filter(None, map(head_of, types))))


def parts_of(
    world: GlobalEnv, modules: Modules, types: Iterable[Type], seen: set[int | Head]
) -> Iterator[Type]:
    """Yield `types`, their arguments and the declared types of their fields, transitively.

    `seen` holds the identities of the terms and the names of the declarations to skip.
    """
    stack = list(types)
    while stack:
        type_ = prune(stack.pop())
        if id(type_) in seen:
            continue
        seen.add(id(type_))
        yield type_
        stack += subterms(type_)
        if isinstance(type_, TCon) and (type_.module, type_.name) not in seen:
            seen.add((type_.module, type_.name))
            if type_.module is not None:
                modules.note_read(type_.module)
            stack += field_types(world.type_of(type_))


def is_checked(modules: Modules, name: str) -> bool:
    """Return whether a module's code can be followed. If it has errors, no program is built."""
    return name in modules and not modules[name].errors


def initializers(module: TypedModule, ref: GlobalRef) -> list[tree.Let]:
    """Return the top-level `let`s of `module` that bind the name of `ref`."""
    return [let for let in module.globals if ref.name in pattern_names(let.pattern)]


def bounds_of(function: LibraryFunction) -> Iterator[str]:
    """Yield the traits that a library function requires of its arguments."""
    info = library_function(function.name)
    for _, bound in info.type.bounds if info and isinstance(info.type, Scheme) else ():
        if isinstance(bound, TraitBound):
            yield bound.trait
        elif isinstance(bound, ItemBound):
            yield "Iterable"
