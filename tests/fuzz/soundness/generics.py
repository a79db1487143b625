"""Generator of interfaces, impls and generic functions."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from tests.fuzz.differential.model import BOOL, FLOAT, INT, STRING, Scope, Type, Variable, of
from tests.fuzz.differential.operations import A, B, K, Operation, producing
from tests.fuzz.soundness.values import ValueGenerator

_SELF, _ARGUMENT, _ANY = Type("Self"), Type("E"), Type("U")
_NEVER_TRUE = "List.is_empty([0])"

# The standard library has functions or built-in traits with these names.
_TAKEN_METHOD_NAMES = ["add", "length", "get", "to_string", "eq", "map"]

_OPERATORS = {
    **dict.fromkeys(["+", "-", "*", "/"], (INT, FLOAT)),
    **dict.fromkeys(["<", ">=", "=="], (INT, FLOAT, STRING, of("List", INT))),
    "<>": (STRING, of("List", INT)),
}
_LIBRARY_CALL = re.compile(r"(?:List|Map|Set|String|Option)\.(\w+)\(\$0(?:, (.*))?\)")


class _Method(NamedTuple):
    """The signature of a method, without `self`. It may contain `Self`, `E` and `U`."""

    name: str
    params: tuple[Type, ...]
    result: Type


class _Impl(NamedTuple):
    """An impl for `target`. If its method returns a String, that is `tag`."""

    target: Type
    argument: Type
    tag: str


class GenericsGenerator(ValueGenerator):
    """A generator that also declares interfaces and generic functions."""

    def define(self, params: Sequence[str], body: str) -> str:
        """Declare a function without annotations, and return its name."""
        name = self.fresh("g")
        self.declarations.append(f"fn {name}({', '.join(params)}) do\n{body}\nend")
        return name

    def forward(self, function: str, arity: int) -> str:
        """Return the outermost of any number of generic functions that lead to `function`."""
        params = [f"p{at}" for at in range(arity)]
        is_deep = self.chance(0.03)
        for _ in range(22 if is_deep else self.rng.choice([0, 0, 1, 1, 2])):
            call, listed = self.spell_call(function, params), ", ".join(params)
            bodies = [
                f"if {_NEVER_TRUE} do\n{call}\nelse\n{call}\nend",
                call,
                f"let other = {function}\nother({listed})",
                f"let closure = fn ({listed}) -> {call} end\nclosure({listed})",
                f"fn inner({listed}) = {call}\ninner({listed})",
                f"List.head(List.map([0], fn _ -> {call} end))",
            ]
            function = self.define(params, bodies[0] if is_deep else self.rng.choice(bodies))
        return function

    def cycle(self, params: Sequence[str], statement: str) -> list[str]:
        """Declare mutually recursive functions and actors that lead to `statement`.

        Return the start of a call of each member, such as `spawn(a1, `.
        """
        kinds = self.rng.choices(["fn", "fn", "actor"], k=self.rng.randint(1, 3))
        names = [self.fresh("a" if kind == "actor" else "g") for kind in kinds]
        starts = [
            f"spawn({name}{', ' * bool(params)}" if kind == "actor" else f"{name}("
            for kind, name in zip(kinds, names, strict=True)
        ]
        listed, members = ", ".join(params), []
        for at, (kind, name) in enumerate(zip(kinds, names, strict=True)):
            body = f"{starts[at - 1]}{listed})" + "\n()" * (kinds[at - 1] == "actor")
            if at == 0:
                body = f"{statement}\nif {_NEVER_TRUE} do\n{body}\nelse\n()\nend"
            members.append(f"{kind} {name}({listed}) do\n{body}\nend")
        self.declarations.append("\n".join(members))
        return starts

    # Generic functions

    def generics_scene(self) -> None:
        """Abstract an operation into functions without annotations, and use it at several types."""
        code, instances = self._operator() if self.chance(0.5) else self._library_call()
        arity = len(instances[0])
        # The operands that are not parameters fix some of the types.
        fixed = {}
        if self.chance(0.25):
            instances = instances[:1]
            places = self.rng.sample(range(arity), self.rng.randint(1, arity))
            fixed = {at: self.literal(instances[0][at], Scope(loops=2), 0) for at in places}
        params = [f"p{at}" for at in range(arity) if at not in fixed]
        body = re.sub(r"\$(\d)", lambda hole: fixed.get(int(hole[1]), f"p{hole[1]}"), code)
        if self.chance(0.6):
            body = self.spell_call(self.forward(self.define(params, body), len(params)), params)
        statement = f'let result = {body}\nprintln("${{result}}")'
        if self.chance(0.5):
            starts = self.cycle(params, statement)
        else:
            starts = [f"{self.define(params, statement)}("]
        for types in instances:
            args = [self.leaf(t, self.scope) for at, t in enumerate(types) if at not in fixed]
            self.lines.append(f"{self.rng.choice(starts)}{', '.join(args)})")

    def _operator(self) -> tuple[str, list[list[Type]]]:
        operator, types = self.rng.choice([*_OPERATORS.items()])
        return f"$0 {operator} $1", [[self.rng.choice(types)] * 2 for _ in range(2)]

    def _library_call(self) -> tuple[str, list[list[Type]]]:
        """Return the code of an operation of the standard library, and two lists of operands."""
        results = [INT, BOOL, of("List", INT), of("Set", INT), of("Map", INT, INT)]
        operations: list[Operation] = [
            operation
            for operation, _ in producing(self.rng.choice(results))
            if _LIBRARY_CALL.fullmatch(operation.code)
        ]
        operation = self.rng.choice(operations)
        code = operation.code
        if self.chance(0.6) and "from_list" not in code and "repeat" not in code:
            code = _LIBRARY_CALL.sub(lambda call: f"$0.{call[1]}({call[2] or ''})", code)
        bindings = [dict.fromkeys([A, B, K], self.rng.choice([INT, STRING])) for _ in range(2)]
        return code, [[param.substitute(b) for param in operation.params] for b in bindings]

    # Interfaces

    def interface_scene(self) -> None:
        """Declare an interface with several impls, and check that each call runs the right one."""
        interface, is_generic = self.fresh("I"), self.chance(0.2)
        name = self.fresh("m")
        if self.chance(0.1):
            name, self.is_valid = self.rng.choice(_TAKEN_METHOD_NAMES), False
        params = [
            self.rng.choice([self.simple_type(), INT, STRING, self.rng.choice([_SELF, _ANY])])
            for _ in range(self.rng.choice([0, 1, 1, 2]))
        ]
        params += [_ARGUMENT] * is_generic
        result = STRING if self.chance(0.65) else self.rng.choice([INT, *params])
        method = _Method(name, tuple(params), result)
        variables = [Variable(f"p{at}", type_) for at, type_ in enumerate(params)]
        lines = [f"fn {name}({self._with_self(variables)}) -> {result}"]
        called = method
        if not is_generic and self.chance(0.2):
            called = method._replace(name=self.fresh("m"))
            call = f"self.{name}({', '.join(variable.text for variable in variables)})"
            lines.append(f"{lines[0].replace(name, called.name, 1)} do\n{call}\nend")
        head = f"pub interface {interface}{'<E>' * is_generic} do"
        self.declarations.append("\n".join([head, *lines, "end"]))
        impls: list[_Impl] = []
        targets = (self._target() for _ in range(self.rng.choice([1, 2, 2, 2, 3])))
        # The types are declared either all first, or each before its impl.
        for target in [*targets] if self.chance(0.6) else targets:
            impls += self._impl(interface, method, target, impls)
        route = self._route(interface, called)
        for impl in impls:
            bindings = {_SELF: impl.target, _ARGUMENT: impl.argument, _ANY: self.simple_type()}
            args = [self.let(impl.target)]
            args += [self.leaf(param.substitute(bindings), self.scope) for param in params]
            call = self.spell_call(route, args) if route else self._spell(interface, called, args)
            if result == STRING:
                self.lines.append(self.verify("the right impl runs", f"{call} == {impl.tag}"))
            else:
                type_ = result.substitute(bindings)
                self.lines.append(self.show([Variable(self.let(type_, call), type_)]))

    def _with_self(self, params: Sequence[Variable], *, annotated: bool = True) -> str:
        texts = [f"{p.text} :: {p.type}" if annotated else p.text for p in params]
        return ", ".join(["self", *texts])

    def _target(self) -> Type:
        if self.chance(0.7):
            return self.declared_type()
        return self.rng.choice([INT, STRING, BOOL, of("List", INT), of("List", STRING)])

    def _impl(
        self, interface: str, method: _Method, target: Type, others: Sequence[_Impl]
    ) -> list[_Impl]:
        """Declare an impl and return it, unless it would repeat one of `others`."""
        is_generic = _ARGUMENT in method.params
        argument = self.rng.choice([INT, STRING]) if is_generic else INT
        if is_generic and others and self.chance(0.6):
            target = others[0].target
        if any((target, argument) == (impl.target, impl.argument) for impl in others):
            return []
        if any(target.name == impl.target.name for impl in others):
            self.is_valid = False
        target_name = target.name
        if self.chance(0.6 if target.name == "List" else 0.05):
            target_name, self.is_valid = self.fresh("S"), False
            self.declarations.append(f"pub type {target_name} = {target}")
        elif any((target.name, argument) == (i.target.name, i.argument) for i in others):
            return []
        bindings = {_ARGUMENT: argument} | ({} if target.args else {_SELF: target})
        params = [param.substitute(bindings) for param in method.params]
        result = method.result.substitute(bindings)
        if self.fault(0.5):
            params, result = self._perturb(params, result)
        variables = self.variables(params)
        opaque = (_SELF, _ANY)
        usable = [variable for variable in variables if variable.type not in opaque]
        usable += [] if target.args else [Variable("self", target)]
        scope = self.bind(Scope(loops=2, in_impl=True), usable)
        tag = f'"tag {len(others)}"'
        body = [self.use(self.rng.choice(usable))] if usable and self.chance(0.5) else []
        if result in opaque:
            same = [variable.text for variable in variables if variable.type == result]
            body.append(same[0] if same else "self")
        else:
            body.append(tag if result == STRING else self.expression(result, scope, 1))
        type_parameters = "<U>" * any(_ANY in type_.parts() for type_ in [*params, result])
        listed = self._with_self(variables, annotated=self.chance(0.75))
        head = f"fn {method.name}{type_parameters}({listed})"
        head += f" -> {result}" * self.chance(0.75)
        trait = f"{interface}<{argument}>" if is_generic else interface
        lines = [f"impl {trait} for {target_name} do", f"{head} do", *body, "end", "end"]
        self.declarations.append("\n".join(lines))
        return [_Impl(target, argument, tag)]

    def _perturb(self, params: list[Type], result: Type) -> tuple[list[Type], Type]:
        """Return a signature that differs slightly from the given one."""
        at = self.rng.randrange(len(params) or 1)
        match self.rng.randrange(6):
            case 0:
                return params, self.similar_type(result)
            case 1:
                return [*params, INT], result
            case 2:
                return params[:-1], result
            case 3:
                return params[::-1], result
        return [self.similar_type(p) if n == at else p for n, p in enumerate(params)], result

    def _route(self, interface: str, method: _Method) -> str:
        """Return a generic function that calls a method, or "" for direct calls."""
        if self.chance(0.35):
            return ""
        args = [f"p{at}" for at in range(len(method.params) + 1)]
        call = self._spell(interface, method, args)
        if _ARGUMENT in method.params or self.chance(0.5):
            return self.forward(self.define(args, call), len(args))
        name = self.fresh("g")
        head = f"fn {name}<T>({', '.join(['p0 :: T', *args[1:]])}) where T: {interface}"
        self.declarations.append(f"{head} do\n{call}\nend")
        return self.forward(name, len(args))

    def _spell(self, interface: str, method: _Method, args: Sequence[str]) -> str:
        if self.chance(0.55):
            return f"{args[0]}.{method.name}({', '.join(args[1:])})"
        return self.spell_call(f"{interface}." * self.chance(0.6) + method.name, args)
