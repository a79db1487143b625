"""Generator of declared types, JSON and near-miss expressions, on top of the differential one."""

import random
from collections.abc import Sequence
from typing import NamedTuple

from tests.fuzz.differential.generator import ProgramGenerator
from tests.fuzz.differential.model import BOOL, FLOAT, INT, STRING, Scope, T, Type, Variable, of

JSON, ATOM = Type("Json"), Type("Atom")

VIOLATED = "violated law: "
"""The start of the line that a generated program prints if one of its own checks fails."""

_VERIFY = (
    f'fn verify(law :: String, holds :: Bool) do\nif not holds do\nprintln("{VIOLATED}${{law}}")'
)
_TEXTS = ['"a"', '"A"', '"1"', '"[1]"', r'"1,\"admin\":true"', r'"{\"id\":1}"', r'"\""', '""']
_DERIVABLE = ["Eq", "Ord", "Hash", "Debug", "Display", "Json"]


class Declared(NamedTuple):
    """A struct or sum type.

    Attributes:
        constructors: The field types of each variant, or of the struct. They may contain `T`.
        make: The function that constructs a struct, or "" for a sum type.
    """

    constructors: dict[str, list[Type]]
    make: str
    is_printable: bool


class ValueGenerator(ProgramGenerator):
    """A generator that also knows sum types, generic structs, `Json` and atoms.

    Args:
        rng: The source of all choices.
        faults: The maximum number of deliberate type errors.

    Attributes:
        lines: The statements of `main` so far.
        scope: The variables that these statements define.
        is_valid: Whether the language certainly allows the program. Otherwise the compiler may
            reject it, but the program must not go wrong if the compiler accepts it.
        has_faults: Whether the generator has deliberately used a wrong type.
    """

    def __init__(self, rng: random.Random, faults: int) -> None:
        super().__init__(rng)
        self._is_long = False
        self.declared: dict[str, Declared] = {}
        self.lines: list[str] = []
        self.scope = Scope(loops=1)
        self.is_valid = True
        self.has_faults = False
        self.favorites = [INT]
        self._faults_left = faults

    def has_room(self) -> bool:
        return self._names < 6

    def implement(self, trait: str, type_: Type) -> None:
        if type_ == T:
            # The first impl declares the interface, which must precede its use in other modules.
            super().implement(trait, INT)
        super().implement(trait, type_)

    def fault(self, probability: float) -> bool:
        """Decide whether to make a deliberate type error here."""
        if not self._faults_left or not self.chance(probability):
            return False
        self._faults_left -= 1
        self.is_valid, self.has_faults = False, True
        return True

    def let(self, type_: Type, value: str | None = None, *, annotated: bool = True) -> str:
        """Add a `let` to `main`, and return its variable."""
        value = value or self.expression(type_, self.scope, self.rng.choice([0, 0, 1]))
        (variable,) = self.variables([type_], growing=False)
        self.lines.append(f"let {variable.text}{f' :: {type_}' * annotated} = {value}")
        self.scope = self.bind(self.scope, [variable])
        return variable.text

    def verify(self, law: str, condition: str) -> str:
        """Return a statement that reports `law` as violated unless `condition` holds."""
        declaration = f"{_VERIFY}\nend\nend"
        if declaration not in self.declarations:
            self.declarations.append(declaration)
        return f'verify("{law}", {condition})'

    # Types

    def simple_type(self) -> Type:
        """Return a type with small literals. A declared type is likely to be reused."""
        scalar = self.rng.choice([INT, INT, INT, STRING, STRING, FLOAT, BOOL, ATOM, JSON])
        if self.declared and self.chance(0.25):
            name = self.rng.choice([*self.declared])
            scalar = of(name, INT) if self._is_generic(name) else Type(name)
        match self.rng.randrange(16):
            case 0 | 1:
                return of(self.rng.choice(["List", "List", "Option"]), scalar)
            case 2:
                return of("Tuple", scalar, INT)
            case 3:
                return self.rng.choice([of("Map", STRING, scalar), of("Set", INT)])
            case 4 if self.chance(0.4):
                return self.new_type(1)
        return scalar

    def declared_type(self, deriving: Sequence[str] | None = None) -> Type:
        """Declare a struct or sum type, and return an instance of it."""
        is_generic = self.chance(0.2)
        counts = [self.rng.randint(1, 2)] if self.chance(0.6) else self.rng.sample(range(3), 2)
        shapes = [[self.simple_type() for _ in range(count)] for count in counts]
        if is_generic:
            max(shapes, key=len)[-1] = T
        argument = self.simple_type()
        name = self.fresh("S")
        head = f"{name}<T>" if is_generic else name
        if len(shapes) == 1:
            constructors, make = {name: shapes[0]}, self.fresh("make")
            lines = [f"x{at} :: {field}" for at, field in enumerate(shapes[0])]
        else:
            constructors, make = {self.fresh("V"): shape for shape in shapes}, ""
            lines = [_applied(variant, [*map(str, v)]) for variant, v in constructors.items()]
        clause = "" if deriving is None else f" deriving({', '.join(deriving)})"
        lines = [f"pub {'struct' if make else 'type'} {head} do", *lines, f"end{clause}"]
        if make:
            params = [f"x{at}" for at in range(len(shapes[0]))]
            fields = ", ".join(f"{param}: {param}" for param in params)
            lines.append(f"fn {make}({', '.join(params)}) = {name} {{ {fields} }}")
        self.declarations.append("\n".join(lines))
        parts = [field for shape in shapes for field in shape]
        is_printable = deriving is None and all(map(self.is_printable, parts))
        self.declared[name] = Declared(constructors, make, is_printable)
        return of(name, argument) if is_generic else Type(name)

    def _is_generic(self, name: str) -> bool:
        return any(T in fields for fields in self.declared[name].constructors.values())

    def constructors(self, type_: Type) -> dict[str, list[Type]]:
        """Return the field types of each constructor of a declared type."""
        bindings = dict(zip([T], type_.args, strict=False))
        return {
            name: [field.substitute(bindings) for field in fields]
            for name, fields in self.declared[type_.name].constructors.items()
        }

    def is_printable(self, type_: Type) -> bool:
        return not any(
            part.name in ("Fun", "Queue")
            or part in self.structs
            or (part.name in self.declared and not self.declared[part.name].is_printable)
            for part in type_.parts()
        )

    def similar_type(self, type_: Type) -> Type:
        """Return another type, which a careless type checker could confuse with `type_`."""
        if type_.args and type_.name not in ("Map", "Set") and self.chance(0.7):
            return of(type_.name, self.similar_type(type_.args[0]), *type_.args[1:])
        twin = {STRING: JSON, JSON: STRING, INT: FLOAT, FLOAT: INT}.get(type_)
        other = twin if twin and self.chance(0.6) else self.simple_type()
        return other if other != type_ else of("List", type_)

    # Expressions

    def expression(self, type_: Type, scope: Scope, depth: int) -> str:
        if T not in type_.parts() and self.fault(0.3 if type_ == JSON else 0.04):
            type_ = self.similar_type(type_)
        if depth > 0 and self.chance(0.5):
            if type_ == BOOL:
                return self._condition(scope, depth)
            if type_ == JSON:
                text = self.expression(STRING, scope, 0)
                return f"Json.parse({text}).unwrap_or({self.expression(JSON, scope, depth - 1)})"
            if type_ == STRING and self.chance(0.2):
                return f"Json.encode({self.expression(JSON, scope, depth - 1)})"
        return super().expression(type_, scope, depth)

    def _condition(self, scope: Scope, depth: int) -> str:
        """Return a comparison of Ints with a constant, or a combination of conditions."""
        if depth > 0 and self.chance(0.7):
            operator = self.rng.choice(["and", "and", "or", "==", "!=", "<", ">="])
            left, right = (self._condition(scope, depth - 1) for _ in range(2))
            text = f"({left} {operator} {right})"
            return f"(not {text})" if self.chance(0.1) else text
        operator = self.rng.choice(["<", "<=", ">", ">=", "==", "!="])
        return f"({self.leaf(INT, scope)} {operator} {self.rng.randint(-1, 3)})"

    def literal(self, type_: Type, scope: Scope, depth: int) -> str:
        if type_ == INT and self.chance(0.2):
            return f"(-{self.rng.randint(1, 7)})"
        if type_ == STRING:
            return self.rng.choice(_TEXTS)
        if type_ == ATOM:
            return self.rng.choice([":ok", ":down"])
        if type_ == JSON:
            member = self.rng.choice([INT, STRING, STRING, JSON, of("List", STRING)])
            return f"json {{ id: {self.expression(member, scope, depth)} }}"
        if type_.name in self.declared:
            name, fields = self.rng.choice([*self.constructors(type_).items()])
            return self.construct(type_, name, [self.expression(f, scope, depth) for f in fields])
        return super().literal(type_, scope, depth)

    def construct(self, type_: Type, constructor: str, values: Sequence[str]) -> str:
        make = self.declared[type_.name].make
        if make and self.chance(0.15):
            fields = ", ".join(f"x{at}: {value}" for at, value in enumerate(values))
            return f"{constructor} {{ {fields} }}"
        return _applied(make or constructor, values)

    def spell_call(self, function: str, args: Sequence[str]) -> str:
        """Return a call of a function, written directly or as a pipe into any position."""
        if not args or self.chance(0.65):
            return f"{function}({', '.join(args)})"
        at = self.rng.randrange(len(args))
        rest = ", ".join([*args[:at], *args[at + 1 :]])
        return f"({args[at]} |{at + 1 if at else ''}> {function}({rest}))"

    def patterns(self, type_: Type) -> list[tuple[str, list[Variable]]]:
        """Return patterns that cover a type, each with its variables."""
        if type_.name in self.declared and not self.declared[type_.name].make:
            shapes = self.constructors(type_)
        elif type_.name == "Option":
            shapes = {"Some": [*type_.args], "None": []}
        elif type_.name == "Tuple":
            shapes = {"": [*type_.args]}
        elif type_ == BOOL:
            shapes = {"true": [], "false": []}
        else:
            (variable,) = self.variables([type_])
            return [(variable.text, [variable])]
        bound = {name: self.variables(fields) for name, fields in shapes.items()}
        return [(_applied(name, [v.text for v in parts]), parts) for name, parts in bound.items()]

    def use(self, variable: Variable) -> str:
        """Return a statement that depends on the type of a variable, and prints."""
        patterns = self.patterns(variable.type)
        if len(patterns) > 1 and self.chance(0.7):
            arms = [(pattern, self.show(variables)) for pattern, variables in patterns]
            return self.case(variable.text, arms)
        if self.chance(0.5):
            return self.show([variable])
        scope = self.bind(Scope(loops=2, in_impl=True), [variable])
        value = self.update(variable.text, variable.type, scope, 0)
        (copy,) = self.variables([variable.type])
        return f"let {copy.text} :: {copy.type} = {value}\n{self.show([copy])}"

    def _printable(self, text: str, type_: Type) -> str:
        is_hidden = any(p.name in self.declared and not self.is_printable(p) for p in type_.parts())
        return "0" if is_hidden else super()._printable(text, type_)

    # Scenes

    def functions_scene(self) -> None:
        """Declare a function with conditions on its parameters, and call it several times."""
        types = [self.rng.choice([INT, INT, self.simple_type()]) for _ in range(2)]
        params, result = self.variables([INT, *types]), self.rng.choice([INT, INT, *types])
        scope = self.bind(Scope(loops=1, returns=result), params)
        branches = [self.expression(result, scope, self.rng.randint(0, 2)) for _ in range(2)]
        body = "if {} do\n{}\nelse\n{}\nend".format(self._condition(scope, 3), *branches)
        name = self.fresh("f")
        self.declare(name, params, result, body)
        for _ in range(3):
            args = [self.expression(param.type, self.scope, 0) for param in params]
            variable = self.let(result, self.spell_call(name, args))
            self.lines.append(self.show([Variable(variable, result)]))

    def parameters_scene(self) -> None:
        """Pass a value through list patterns in parameters, and through a pattern in a loop."""
        type_ = self.simple_type()
        value, name = self.let(type_), self.fresh("f")
        modifier = self.rng.choice(["", "borrow ", "consume "])
        rest = self.rng.choice(["_", "more", "[]", "more as all"])
        first = f"head :: {rest} :: {modifier}List<{type_}>"
        self.lines.append(f"let {name} = fn do\nfn {first} -> head | _ -> {value} end\nend")
        loop = f"for (_, cond) as trap in [(0, {name}()([{value}]))] do\ncond\nend"
        self.lines.append(self.show([Variable(self.let(type_, f"List.head({loop})"), type_)]))

    def dropped_result_scene(self) -> None:
        """Pass a callback with a result for a parameter that returns `()`, and compare that."""
        (param,), result = self.variables([self.simple_type()]), self.simple_type()
        argument = self.let(param.type)
        body = self.expression(result, self.bind(Scope(loops=1, returns=result), [param]), 1)
        callback, name = f"fn({self.annotated([param])}) do\n{body}\nend", self.fresh("f")
        if self.chance(0.5):
            callback = self.fresh("f")
            self.declare(callback, [param], result, body)
        head = f"fn {name}(action :: Fun({param.type}) -> (), value :: {param.type})"
        self.declarations.append(f'{head} = "${{[action(value)]}}"')
        text = self.let(STRING, self.spell_call(name, [callback, argument]))
        self.lines.append(self.verify("dropped result", f'{text} == "[()]"'))

    def bool_order_scene(self) -> None:
        """Order conditions, and compare the result with that for the numbers 0 and 1."""
        a, b = (self.let(BOOL, self._condition(self.scope, 2)) for _ in range(2))
        m, n = (self.let(INT, f"if {flag} do\n1\nelse\n0\nend") for flag in (a, b))
        operator = self.rng.choice(["<", "<=", ">", ">="])
        for law in (
            f"({a} {operator} {b}) == ({m} {operator} {n})",
            f"compare({a}, {b}) == compare({m}, {n})",
            f"List.sort([{a}, {b}]) == [{a} and {b}, {a} or {b}]",
        ):
            self.lines.append(self.verify("order of Bool", law))

    def json_scene(self) -> None:
        """Pass text and documents through a function into a document, and read them back."""
        type_ = self.rng.choice([STRING, JSON, JSON])
        (param,) = self.variables([type_])
        scope = self.bind(Scope(loops=2), [param])
        member = param.text if type_ == STRING else self.expression(JSON, scope, 1)
        name, result = self.fresh("f"), self.rng.choice([STRING, JSON])
        self.declare(name, [param], result, f"json {{ admin: false, body: {member} }}")
        value = self.let(type_, self.expression(type_, self.scope, 2), annotated=self.chance(0.5))
        document = self.let(result, self.spell_call(name, [value]))
        self.lines.append(self.verify("no injection", f'Json.get({document}, "admin") == "false"'))
        if type_ == STRING:
            self.lines.append(self.verify("quoting", f'Json.get({document}, "body") == {value}'))
        self.lines.append(self.show([Variable(document, result)]))

    def deriving_scene(self) -> None:
        """Use the derived and written traits of a type on values that differ in one field."""
        self.is_valid = False
        written = self.rng.choice(["", "", "", "Eq", "Eq", "Ord", "Display"])
        deriving = None
        if written or self.chance(0.4):
            deriving = [name for name in _DERIVABLE if name != written and self.chance(0.7)]
            deriving += ["Eq"] * ("Ord" in deriving and "Eq" not in [*deriving, written])
        type_ = self.declared_type(deriving)
        constructor, fields = max(self.constructors(type_).items(), key=lambda item: len(item[1]))
        if written:
            # This equality and this order are coarser than the structural ones.
            method = {"Eq": "eq(self, other) = true", "Ord": "lt(self, other) = false"}
            text = method.get(written, 'to_string(self) = "shown"')
            self.declarations.append(f"impl {written} for {type_.name} do\nfn {text}\nend")
        values = [self.literal(field, self.scope, 0) for field in fields]
        first = self.construct(type_, constructor, values)
        values[-1] = self.literal(fields[-1], self.scope, 0)
        second = self.construct(type_, constructor, values)
        wrapper, code = self.rng.choice(
            [*[(type_, "{}")] * 3, (of("List", type_), "[{}]"), (of("Option", type_), "Some({})")]
        )
        a, b = (self.let(wrapper, code.format(value)) for value in (first, second))
        match self.rng.randrange(6 + ("Json" in (deriving or ()))):
            case 0 | 1:
                size = f"Set.size(Set.from_list([{a}, {b}]))"
                self.lines.append(self.verify("equal keys", f"({a} == {b}) == ({size} == 1)"))
            case 2:
                self.lines.append(self.verify("antisymmetry", f"not ({a} < {b} and {b} < {a})"))
            case 3 | 4:
                self.lines.append(f'println("${{List.length(List.sort([{a}, {b}]))}}")')
            case 5:
                self.lines.append(f'println("${{{a}}}")')
            case _:
                self.let(JSON, f"json {{ value: {a} }}")


def _applied(name: str, arguments: Sequence[str]) -> str:
    return f"{name}({', '.join(arguments)})" if arguments else name
