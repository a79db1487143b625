"""Type-directed generation of expressions, and of the declarations that they need.

Declarations are created on demand, so a program contains little unused code. A function can only
call functions that were completed before it, which rules out unbounded recursion.
"""

import random
import re
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace

from tests.fuzz.differential.model import (
    BOOL,
    FLOAT,
    INT,
    STRING,
    TRAITS,
    Function,
    Scope,
    Struct,
    T,
    Type,
    Variable,
    of,
)
from tests.fuzz.differential.operations import A, B, K, Operation, producing, unify

# The classes of the runtime have methods and attributes with these names.
_METHOD_NAMES = ["append", "prepend", "put", "add", "push", "get", "tail", "set", "delete"]
_FIELD_NAMES = [*_METHOD_NAMES, "keys", "items", "start", "stop", "entries", "to_python", "open"]
_LARGE = ["9223372036854775807", "(-9223372036854775807)", "4611686018427387904", "3037000500"]
_EMPTY = {"List": "[]", "Map": "%{}", "Set": "Set.new()", "Queue": "Queue.new()"}
_EMPTY |= {"Option": "None", "Result": 'Err("e")'}
_PYTHON = {
    INT: ["operator.neg", "x % 7", "x * x"],
    FLOAT: ["math.fabs", "x / 2"],
    STRING: ["string.capwords", "x[::-1]"],
    of("List", INT): ["sorted(x)", "x[1:]"],
}
_BUILTIN_TRAITS = {
    INT: TRAITS,
    FLOAT: TRAITS - {"Sized"},
    STRING: TRAITS - {"Add", "Neg"},
}
_METHODS = {
    "Add": ("add", 2, T),
    "Neg": ("neg", 1, T),
    "Eq": ("eq", 2, BOOL),
    "Ord": ("lt", 2, BOOL),
    "Display": ("to_string", 1, STRING),
    "Sized": ("weight", 1, INT),
}
"""The method of each trait: its name, its number of parameters and its result."""
_USES = {
    "Add": ["($0 + $1)"],
    "Neg": ["(-$0)"],
    "Eq": ["($0 == $1)", "($0 != $1)"],
    "Ord": ["($0 < $1)", "($0 >= $1)", "($0 > $1)"],
    "Display": ["String.from($0)"],
    "Sized": ["Sized.weight($0)"],
}
_METHOD_CALL = re.compile(
    r"(List|Map|Set|Queue|Option|Result|Sized)\.(?!from_list|repeat)(\w+)\(\$0(?:, (.*))?\)"
)

Branch = Callable[[Scope], str]


class ExpressionGenerator(ABC):
    """Generator of expressions of a given type. `depth` limits their nesting."""

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.declarations: list[str] = []
        self.functions: list[Function] = []
        self.structs: dict[Type, Struct] = {}
        self.favorites: list[Type] = []
        """A few types that the program uses often, so that values can replace one another."""
        self.is_plain = self.chance(0.5)
        """Whether loops mostly use the common operations, which the optimizer supports best."""
        self._names = 0
        self._implemented: set[tuple[str, Type]] = set()
        self._allowed: frozenset[str] = frozenset()
        self._required: set[str] = set()
        """The traits of `T` that the current generic function has used, out of `_allowed`."""

    @abstractmethod
    def loop(self, type_: Type, scope: Scope) -> str:
        """Return a loop that computes a value of `type_`."""

    def chance(self, probability: float) -> bool:
        return self.rng.random() < probability

    def fresh(self, prefix: str) -> str:
        self._names += 1
        return f"{prefix}{self._names}"

    def has_room(self) -> bool:
        """Return whether the program is small enough for another function."""
        return self._names < 14

    # Types and scopes

    def new_type(self, depth: int) -> Type:
        kinds = {"Int": 3, "String": 1.5, "Float": 0.5}
        if depth > 0:
            kinds = {"Int": 1, "String": 1, "Float": 0.3, "List": 7, "Map": 2.5, "Set": 1}
            kinds |= {"Queue": 1, "Tuple": 1, "Option": 0.5, "Result": 0.4, "Fun": 0.6}
            kinds["Struct"] = 5 if depth > 1 else 1
        (kind,) = self.rng.choices([*kinds], [*kinds.values()])

        def inner() -> Type:
            return self.new_type(depth - 1 if self.chance(0.4) else 0)

        match kind:
            case "List" | "Queue" | "Option" | "Result":
                return of(kind, inner())
            case "Map":
                return of(kind, self._key(), inner())
            case "Set":
                return of(kind, self._key())
            case "Tuple":
                return of(kind, self.new_type(depth - 1), inner())
            case "Fun":
                return of(kind, INT, self.new_type(0))
            case "Struct":
                return self._new_struct(depth)
        return Type(kind)

    def _key(self) -> Type:
        return self.rng.choices([INT, STRING, of("Tuple", INT, INT)], [8, 2, 1])[0]

    def _new_struct(self, depth: int) -> Type:
        common = _METHOD_NAMES[: self.rng.choice([2, 4, len(_METHOD_NAMES)])]
        methods = self.rng.sample(common, self.rng.choice([0, 0, 0, 1, 1, 2]))
        names = [name for name in _FIELD_NAMES if name not in methods]
        fields = {
            name: self.new_type(self.rng.randrange(depth))
            for name in self.rng.sample(names, self.rng.choice([1, 1, 2, 2, 3]))
        }
        type_ = Type(self.fresh("S"))
        self.structs[type_] = Struct(fields, methods, len(self.declarations))
        lines = [f"{name} :: {each}" for name, each in fields.items()]
        lines += [f"{name} :: Fun(Int) -> {type_}" for name in methods]
        self.declarations.append("\n".join([f"pub struct {type_} do", *lines, "end"]))
        if methods:
            params = self.variables(fields.values())
            scope = self.bind(Scope(in_impl=True), [*params, Variable("n", INT)])
            values = [f"{name}: {each.text}" for name, each in zip(fields, params, strict=True)]
            for name in methods:
                updated = ", ".join(self.update(each.text, each.type, scope, 0) for each in params)
                values.append(f"{name}: fn n -> new_{type_.name.lower()}({updated}) end")
            body = f"{type_} {{ {', '.join(values)} }}"
            self.declare(f"new_{type_.name.lower()}", params, type_, body)
        return type_

    def known_type(self, scope: Scope) -> Type:
        """Return a type that is likely to have variables."""
        return self.rng.choice([INT, *self.favorites, *(each.type for each in scope.variables)])

    def has_functions(self, type_: Type) -> bool:
        return any(
            part.name == "Fun"
            or (
                (struct := self.structs.get(part)) is not None
                and bool(struct.methods or any(map(self.has_functions, struct.fields.values())))
            )
            for part in type_.parts()
        )

    def variables(self, types: Iterable[Type], *, growing: bool = True) -> list[Variable]:
        return [Variable(self.fresh("v"), each, growing) for each in types]

    def bind(self, scope: Scope, variables: Iterable[Variable]) -> Scope:
        """Return `scope` with more variables and their fields."""
        added = [*variables]
        for text, type_, growing in added:
            if type_ in self.structs:
                fields = self.structs[type_].fields.items()
                added += [Variable(f"{text}.{name}", each, growing) for name, each in fields]
        return replace(scope, variables=(*scope.variables, *added))

    # Declarations

    def declare(self, name: str, params: Sequence[Variable], result: Type, body: str) -> None:
        head = f"{'pub ' * self.chance(0.15)}fn {name}({self.annotated(params)}) -> {result}"
        self.declarations.append(f"{head} do\n{body}\nend" if "\n" in body else f"{head} = {body}")

    def annotated(self, params: Iterable[Variable]) -> str:
        return ", ".join(f"{each.text} :: {each.type}" for each in params)

    def _function(self, types: Sequence[Type], result: Type, scope: Scope) -> Function:
        params = self.variables(types)
        inner = self.bind(Scope(loops=scope.loops, returns=result), params)

        def value(scope: Scope) -> str:
            if result in types and self.chance(0.6):
                return self.update(params[types.index(result)].text, result, scope, 1)
            if result.name in ("Option", "Result") and self.chance(0.6):
                test, payload = self.expression(BOOL, scope, 1), self.literal(result, scope, 1)
                return f"if {test} do\n{payload}\nelse\n{_EMPTY[result.name]}\nend"
            return self.expression(result, scope, 2)

        function = Function(self.fresh("f"), tuple(types), result, scope.loops)
        self.declare(function.name, params, result, self.block(inner, value))
        self.functions.append(function)
        return function

    def _generic(self, instance: Type, result: Type) -> Function:
        """Declare a generic function that accepts `instance` for `T`."""
        self._allowed, self._required = self.traits_of(instance), set()
        params = self.variables([T, *self.rng.choice([[], [], [T], [INT], [of("List", T)]])])
        scope = self.bind(Scope(loops=2), params)
        favorites, self.favorites = self.favorites, [T]
        if result == BOOL and self.chance(0.4):
            body = f"{self._trait_call(INT, scope, 0)} > {self.leaf(INT, scope)}"
        elif self.chance(0.7):
            body = self._trait_call(result, scope, self.rng.randrange(2))
        else:
            body = self.expression(result, scope, 2)
        self.favorites = favorites
        name, traits = self.fresh("g"), frozenset(self._required)
        bounds = ", ".join(f"T: {trait}" for trait in sorted(traits))
        head = f"{name}<T>({self.annotated(params)}) -> {result}{' where ' * bool(bounds)}{bounds}"
        if traits & {"Add", "Neg"} or self.chance(0.5):
            head = f"{name}({', '.join(each.text for each in params)})"
        self.declarations.append(f"{'pub ' * self.chance(0.1)}fn {head} do\n{body}\nend")
        self.functions.append(Function(name, tuple(p.type for p in params), result, 9, traits))
        return self.functions[-1]

    def traits_of(self, type_: Type) -> frozenset[str]:
        """Return the traits that a type has or can get."""
        if type_ == T:
            return self._allowed
        return TRAITS if type_ in self.structs else _BUILTIN_TRAITS.get(type_, frozenset())

    def implement(self, trait: str, type_: Type) -> None:
        """Make sure that a type implements a trait."""
        if type_ == T:
            self._required.add(trait)
            return
        if (trait, type_) in self._implemented or not (trait == "Sized" or type_ in self.structs):
            return
        if trait == "Sized" and all(known != trait for known, _ in self._implemented):
            self.declarations.append("pub interface Sized do\nfn weight(self) -> Int\nend")
        if trait == "Ord":
            self.implement("Eq", type_)
        if trait == "Eq":
            # A struct derives `Eq` and `Ord` unless it has this clause.
            self.declarations[self.structs[type_].position] += " deriving()"
        self._implemented.add((trait, type_))
        name, count, result = _METHODS[trait]
        result = result.substitute({T: type_})
        params = [Variable("self", type_), Variable("other", type_)][:count]
        scope = self.bind(Scope(loops=2, in_impl=True), params)
        favorites, self.favorites = self.favorites, []
        if result == type_:
            body = self.update("self", type_, scope, 0)
        else:
            body = self.expression(result, scope, 1)
        self.favorites = favorites
        if self.chance(0.2):
            body = f'println("{name}")\n{body}'
        head = f"fn {name}({', '.join(['self', f'other :: {type_}'][:count])}) -> {result}"
        self.declarations.append(f"impl {trait} for {type_} do\n{head} do\n{body}\nend\nend")

    def _python(self, type_: Type) -> str:
        name, code = self.fresh("py"), self.rng.choice(_PYTHON[type_])
        self.declarations.append(f'@python("{code}", :here) fn {name}(x :: {type_}) -> {type_}')
        return name

    # Expressions

    def expression(self, type_: Type, scope: Scope, depth: int) -> str:
        if depth <= 0 or type_.name == "Fun":
            return self.leaf(type_, scope)
        forms: list[tuple[float, Callable[[Type, Scope, int], str]]] = [
            (10, self._operation),
            (0.8, self._conditional),
            (1.5, self._application),
            (0.3, self._traced),
            (0 if type_ == BOOL else 3, lambda *_: self.leaf(type_, scope)),
            (2 * (type_.name == "Tuple" or type_ in self.structs), self.literal),
        ]
        is_generic = bool(scope.named(T))
        if scope.returns is not None and scope.returns.name in ("Option", "Result"):
            forms.append((3, self._try))
        if scope.returns is not None:
            forms.append((0.8, self._return))
        if type_.name in ("Option", "Result"):
            forms.append((1.5, self._rebuilt))
        if not scope.in_impl:
            forms.append((8 if is_generic else 1, self._trait_call))
        if not scope.in_impl and not is_generic and self.has_room():
            forms += [(1, self._call), (4 if self.structs else 0.7, self._generic_call)]
            forms.append((0.5 * (scope.loops < 2), lambda *_: self.loop(type_, scope)))
        (form,) = self.rng.choices([form for _, form in forms], [weight for weight, _ in forms])
        return form(type_, scope, depth - 1)

    def leaf(self, type_: Type, scope: Scope) -> str:
        names = scope.named(type_)
        if names and (type_ == T or self.chance(0.7 if type_ == INT else 0.9)):
            return self.rng.choice(names)
        return self.literal(type_, scope, 0)

    def literal(self, type_: Type, scope: Scope, depth: int) -> str:
        rng = self.rng

        def parts(*types: Type) -> str:
            return ", ".join(self.expression(each, scope, depth) for each in types)

        match type_:
            case Type("Int"):
                return rng.choice(_LARGE) if self.chance(0.04) else str(rng.randrange(6))
            case Type("Bool"):
                return rng.choice(["true", "false"])
            case Type("Float"):
                return rng.choice(["0.5", "2.0", "1.25"])
            case Type("String"):
                return rng.choice(['""', '"a"', '"b,c"', '"é"'])
            case Type("List", (item,)):
                return f"[{parts(*[item] * rng.randint(1, 2 if item != INT else 4))}]"
            case Type("Map", (key, value)):
                return f"%{{{parts(key)} => {parts(value)}}}"
            case Type("Set", (item,)):
                return f"Set.from_list([{parts(item)}])"
            case Type("Queue", (item,)):
                return f"Queue.push(Queue.new(), {parts(item)})"
            case Type("Option" | "Result", (item,)):
                return f"{'Some' if type_.name == 'Option' else 'Ok'}({parts(item)})"
            case Type("Tuple", items):
                return f"({parts(*items)})"
            case Type("Fun"):
                # A closure that calls earlier closures twice would take exponential time.
                kept = (each for each in scope.variables if not self.has_functions(each.type))
                return self._callback(type_, replace(scope, variables=tuple(kept)), 1)
            case Type("T"):
                return self.leaf(T, scope)
        struct = self.structs[type_]
        if struct.methods:
            return f"new_{type_.name.lower()}({parts(*struct.fields.values())})"
        fields = ", ".join(f"{name}: {parts(each)}" for name, each in struct.fields.items())
        return f"{type_} {{ {fields} }}"

    def initial(self, type_: Type, scope: Scope) -> str:
        """Return a variable or a literal, which is often empty."""
        if type_.name in _EMPTY and self.chance(0.4):
            return _EMPTY[type_.name]
        return self.leaf(type_, scope)

    def update(self, text: str, type_: Type, scope: Scope, depth: int) -> str:
        """Return a new version of the value `text`."""
        depth = 0 if self.is_plain and self.chance(0.7) else depth
        if depth > 0 and not scope.in_impl and self.has_room() and self.chance(0.15):
            return f"{self._function([type_, INT], type_, scope).name}({text}, {self.index(scope)})"
        if type_ in self.structs:
            struct = self.structs[type_]
            if struct.methods and (self.is_plain or self.chance(0.6)):
                return f"{text}.{self.rng.choice(struct.methods)}({self.leaf(INT, scope)})"
            names = self.rng.sample([*struct.fields], self.rng.randint(1, len(struct.fields)))
            values = (self.successor(f"{text}.{n}", struct.fields[n], scope, depth) for n in names)
            return f"%{{{text} | {', '.join(map('{}: {}'.format, names, values, strict=False))}}}"
        if type_.name == "Tuple":
            first = self.successor(f"Tuple.first({text})", type_.args[0], scope, 0)
            return f"({first}, {self.successor(f'Tuple.second({text})', type_.args[1], scope, 0)})"
        if type_.name in ("List", "Map") and self.chance(0.3 if type_.args[-1].args else 0.1):
            item = type_.args[-1]
            if type_.name == "List":
                at = self.index(scope)
                return f"{text}.set({at}, {self.update(f'{text}.get({at})', item, scope, 0)})"
            key = self.leaf(type_.args[0], scope)
            old = f"{text}.get_or({key}, {self.leaf(item, scope)})"
            return f"{text}.put({key}, {self.update(old, item, scope, 0)})"
        candidates = [
            (operation, bindings)
            for operation, known in producing(type_)
            if not operation.marks[0] and unify(operation.params[0], type_, bindings := {**known})
        ]
        if not candidates:
            return self.expression(type_, scope, 1)
        weights = [each.weight ** (2 if self.is_plain else 1) for each, _ in candidates]
        ((operation, bindings),) = self.rng.choices(candidates, weights)
        return self._apply(operation, bindings, scope, depth if self.chance(0.4) else 0, text)

    def successor(self, text: str, type_: Type, scope: Scope, depth: int) -> str:
        """Return the next value of an accumulator, which may come from another variable."""
        if self.chance(0.25):
            return self.initial(type_, scope)
        return self.update(text, type_, scope, depth)

    def index(self, scope: Scope) -> str:
        names = scope.named(INT)
        if names and self.chance(0.4):
            return f"{self.rng.choice(names)} % {self.rng.choice([1, 2, 2, 3])}"
        return self.rng.choice("00001")

    def _operation(self, type_: Type, scope: Scope, depth: int) -> str:
        """Apply an operation from the `operations` table, preferably to a variable."""
        candidates, weights = [], []
        types = [*dict.fromkeys(each.type for each in scope.variables)]
        for operation, known in producing(type_):
            first = operation.params[0]
            fitting = [new for each in types if unify(first, each, new := {**known})]
            candidates.append((operation, self.rng.choice(fitting) if fitting else known))
            is_useful = fitting or not first.args
            weights.append(operation.weight * (1 if is_useful else 0.05))
        if max(weights) < 1 and self.chance(0.8):
            return self.leaf(type_, scope)
        ((operation, bindings),) = self.rng.choices(candidates, weights)
        return self._apply(operation, bindings, scope, depth)

    def _apply(
        self,
        operation: Operation,
        bindings: dict[Type, Type],
        scope: Scope,
        depth: int,
        first: str | None = None,
    ) -> str:
        bindings = {A: INT, B: self.rng.choice([INT, bindings.get(A, INT)]), K: INT, **bindings}
        args = [] if first is None else [first]
        for param, mark in [*zip(operation.params, operation.marks, strict=True)][len(args) :]:
            type_ = param.substitute(bindings)
            inner = scope.bounded() if mark == "!" else scope
            if mark == "~":
                args.append(self.index(scope))
            elif param.name == "Fun":
                args.append(self._callback(type_, inner, max(depth, 1)))
            else:
                args.append(self.expression(type_, inner, depth))
        return self._format(operation.code, args, scope)

    def _format(self, code: str, args: Sequence[str], scope: Scope) -> str:
        """Fill in the arguments, and choose between a qualified call, a method call and a pipe."""
        if call := _METHOD_CALL.fullmatch(code):
            module, name, rest = call.groups("")
            # Where the receiver's type is not inferred yet, `.add` means the method of `Add`.
            is_typed = module == "Sized" or not (scope.named(T) or (name == "add" and scope.loops))
            if re.fullmatch(r"v[\w.]+", args[0]) and is_typed and self.chance(0.8):
                code = f"$0.{name}({rest})"
            elif self.chance(0.3):
                code = f"($0\n|> {module}.{name}({rest}))"
        return re.sub(r"\$(\d)", lambda found: args[int(found[1])], code)

    def _callback(self, type_: Type, scope: Scope, depth: int) -> str:
        *types, result = type_.args
        inner = replace(scope, loops=scope.loops + 1, returns=None)
        if types == [result] and result in _PYTHON and self.chance(0.1):
            return self._python(result)
        if scope.named(type_) and self.chance(0.5):
            return self.rng.choice(scope.named(type_))
        if not scope.in_impl and not scope.named(T) and self.has_room() and self.chance(0.15):
            return self._function(types, result, inner).name
        params = self.variables(types)
        body = self.expression(result, self.bind(inner, params), depth)
        return f"fn ({', '.join(each.text for each in params)}) -> {body} end"

    def _application(self, type_: Type, scope: Scope, depth: int) -> str:
        """Call a function value."""
        names = scope.named(of("Fun", INT, type_))
        if not names:
            return self._operation(type_, scope, depth)
        return f"{self.rng.choice(names)}({self.expression(INT, scope, depth)})"

    def _traced(self, type_: Type, scope: Scope, depth: int) -> str:
        """Return an expression that prints when it is evaluated."""
        declaration = 'fn trace(tag, x) do\nprintln("at ${tag}")\nx\nend'
        if declaration not in self.declarations:
            self.declarations.append(declaration)
        return f"trace({self.rng.randrange(100)}, {self.expression(type_, scope, depth)})"

    def _try(self, type_: Type, scope: Scope, depth: int) -> str:
        assert scope.returns is not None
        if self.has_room() and self.chance(0.5):
            return f"{self._call(of(scope.returns.name, type_), scope, depth)}?"
        if scope.returns.name == "Result" and self.chance(0.7):
            return f'Option.ok_or({self._operation(of("Option", type_), scope, depth)}, "no")?'
        return f"{self._operation(of(scope.returns.name, type_), scope, depth)}?"

    def _return(self, type_: Type, scope: Scope, depth: int) -> str:
        """Return an expression that leaves the function, always or under a condition."""
        assert scope.returns is not None
        leaves = f"(return {self.expression(scope.returns, scope, depth)})"
        if self.chance(0.4):
            return leaves
        test = self.expression(BOOL, scope, depth)
        if type_ == BOOL:
            return f"({test} {self.rng.choice(['and', 'or'])} {leaves})"
        return f"(case {test} do true -> {leaves}; false -> {self.leaf(type_, scope)}; end)"

    def _rebuilt(self, type_: Type, scope: Scope, depth: int) -> str:
        """Return a `case` on an Option or a Result, one of whose arms has no `->`."""
        name = self.fresh("v")
        full, empty = ("Some", "None") if type_.name == "Option" else ("Ok", f"Err({name})")
        patterns = [f"{full}({name})", empty]
        self.rng.shuffle(patterns)
        arms = [patterns[0], f"{patterns[1]} -> {self.leaf(type_, scope)}"]
        self.rng.shuffle(arms)
        return f"(case {self.expression(type_, scope, depth)} do {'; '.join(arms)} end)"

    def _conditional(self, type_: Type, scope: Scope, depth: int) -> str:
        return f"({self.branches(scope, lambda inner: self.expression(type_, inner, depth))})"

    def _call(self, type_: Type, scope: Scope, depth: int) -> str:
        known = [
            each
            for each in self.functions
            if each.result == type_ and T not in each.params and scope.loops <= each.loops
        ]
        types = [self.known_type(scope) for _ in range(self.rng.randint(1, 2))]
        function = self.rng.choice(known) if known else self._function(types, type_, scope)
        return self.call(function, INT, scope, depth)

    def _generic_call(self, type_: Type, scope: Scope, depth: int) -> str:
        if type_ in (BOOL, INT, STRING):
            instance, result = self._instance(scope), type_
        elif type_.name == "List":
            instance, result = type_.args[0], of("List", T)
        else:
            instance, result = type_, T
        return self.call(self._generic(instance, result), instance, scope, depth)

    def call(self, function: Function, instance: Type, scope: Scope, depth: int) -> str:
        """Call a function, with `instance` for `T` if it is generic."""
        for trait in sorted(function.traits):
            self.implement(trait, instance)
        types = [each.substitute({T: instance}) for each in function.params]
        args = [self.expression(each, scope, depth) for each in types]
        return f"{function.name}({', '.join(args)})"

    def _instance(self, scope: Scope) -> Type:
        """Return a type for which operators are worth testing."""
        types = [each.type for each in scope.variables if each.type in self.structs]
        return self.rng.choice([*types * 4, *self.structs, INT, self.rng.choice([STRING, FLOAT])])

    def _trait_call(self, type_: Type, scope: Scope, depth: int) -> str:
        results = {BOOL: ["Eq", "Ord"], STRING: ["Display"], INT: ["Sized"]}
        instance = T if scope.named(T) else self._instance(scope)
        instance = instance if type_ in results else type_
        traits = results.get(type_, ["Add", "Add", "Neg"])
        traits = [trait for trait in traits if trait in self.traits_of(instance)]
        if not traits:
            return self._operation(type_, scope, depth)
        trait = self.rng.choice(traits)
        self.implement(trait, instance)
        args = [self.expression(instance, scope, depth) for _ in range(_METHODS[trait][1])]
        return self._format(self.rng.choice(_USES[trait]), args, scope)

    # Control flow

    def branches(self, scope: Scope, branch: Branch) -> str:
        """Return an `if` or a `case` whose branches `branch` generates."""
        kinds = ("List", "Queue", "Map", "Option", "Result")
        subjects = [each for each in scope.variables if each.type.name in kinds]
        if not scope.in_impl and not scope.named(T) and self.has_room() and self.chance(0.12):
            wrapped = of(self.rng.choice(["Option", "Result"]), self.known_type(scope))
            subjects = [Variable(self._call(wrapped, scope, 0), wrapped)]
        elif not subjects or scope.named(T) or self.chance(0.65):
            test = self.expression(BOOL, scope, 1)
            return f"if {test} do\n{branch(scope)}\nelse\n{branch(scope)}\nend"
        text, type_, growing = self.rng.choice(subjects)
        item, rest = bound = self.variables([type_.args[-1], type_], growing=growing)
        match type_.name:
            case "List":
                patterns = f"{item.text} :: {rest.text}", "[]"
            case "Queue":
                text, patterns = f"{text}.try_pop()", (f"Some(({item.text}, {rest.text}))", "None")
            case "Result":
                bound, patterns = [item], (f"Ok({item.text})", "Err(_)")
            case _:
                bound, patterns = [item], (f"Some({item.text})", "None")
                if type_.name == "Map":
                    text = f"{text}.find({self.leaf(type_.args[0], scope)})"
        arms = [(patterns[0], branch(self.bind(scope, bound))), (patterns[1], branch(scope))]
        return self.case(text, arms)

    def case(self, subject: str, arms: Iterable[tuple[str, str]]) -> str:
        lines = [
            f"{pattern} -> do\n{body}\nend" if "\n" in body else f"{pattern} -> {body}"
            for pattern, body in arms
        ]
        return "\n".join([f"case {subject} do", *lines, "end"])

    def block(self, scope: Scope, value: Branch) -> str:
        """Return a few statements, or none, followed by the expression that `value` generates."""
        lines = []
        while scope.variables and self.chance(0.05 if self.is_plain else 0.3):
            text, type_, growing = self.rng.choice(scope.variables)
            if self.chance(0.3):
                lines.append(self.show([Variable(text, type_)]))
            elif type_.name == "Tuple":
                parts = self.variables(type_.args, growing=growing)
                lines.append(f"let ({', '.join(each.text for each in parts)}) = {text}")
                scope = self.bind(scope, parts)
            else:
                name = text if growing and "." not in text and self.chance(0.3) else self.fresh("v")
                lines.append(f"let {name} = {self.update(text, type_, scope, 1)}")
                scope = self.bind(scope, [Variable(name, type_)])
        return "\n".join([*lines, value(scope)])

    def show(self, variables: Iterable[Variable]) -> str:
        """Return a statement that prints the variables."""
        shown = " ".join(f"${{{self._printable(each.text, each.type)}}}" for each in variables)
        return f'println("{shown}")'

    def _printable(self, text: str, type_: Type) -> str:
        """Convert a value to one without functions and queues, which have no `Display`."""
        struct = self.structs.get(type_)
        if struct is not None:
            # Printing the fields instead of the struct lets the optimizer unbox them.
            fields = [self._printable(f"{text}.{name}", t) for name, t in struct.fields.items()]
            return f"({', '.join(fields)})"
        if not any(p.name in ("Fun", "Queue") or p in self.structs for p in type_.parts()):
            return text
        match type_:
            case Type("Fun"):
                return f"{text}(2)"
            case Type("Tuple", (first, second)):
                one = self._printable(f"Tuple.first({text})", first)
                return f"({one}, {self._printable(f'Tuple.second({text})', second)})"
        item = self._printable("x", type_.args[-1])
        if type_.name == "Queue":
            peeked = f"Queue.try_pop({text}).map(fn ((x, _)) -> {item} end)"
            return f"(Queue.size({text}), {peeked})"
        function = "Map.map_values" if type_.name == "Map" else f"{type_.name}.map"
        return f"{function}({text}, fn x -> {item} end)"
