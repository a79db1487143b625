"""Generator of small, well-typed, terminating programs that print their results."""

import random
from collections.abc import Callable, Sequence
from dataclasses import replace

from tests.fuzz.differential.expressions import ExpressionGenerator
from tests.fuzz.differential.model import BOOL, FLOAT, INT, STRING, Scope, T, Type, Variable, of


def generate_program(rng: random.Random) -> str:
    """Return the source of a random program. It depends only on the state of `rng`."""
    return indent(ProgramGenerator(rng).program())


def indent(source: str) -> str:
    """Indent generated source by its blocks."""
    lines, depth = [], 0
    for line in source.splitlines():
        closes = line.startswith(("end", "else"))
        depth -= closes
        lines.append("  " * depth + line)
        depth += line.endswith((" do", "else", "|"))
    return "\n".join(lines) + "\n"


class ProgramGenerator(ExpressionGenerator):
    """An expression generator that also generates loops and `main`."""

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self._is_long = self.chance(0.08)
        """Whether collections cross the sizes at which the runtime changes its strategy."""
        self._may_double = not self._is_long
        """Whether a loop may still concatenate two accumulators.

        This doubles their size in each iteration, so a program does it in at most one short loop.
        """

    def program(self) -> str:
        self.favorites = [self.new_type(2) for _ in range(self.rng.choice([1, 1, 2]))]
        scope, lines = Scope(), []
        shown: list[Variable] = []

        def let(type_: Type, value: str, *, growing: bool = True) -> None:
            nonlocal scope
            types = type_.args if type_.name == "Tuple" and self.chance(0.7) else [type_]
            variables = self.variables(types, growing=growing)
            annotation = f" :: {type_}" * (len(variables) == 1)
            lines.append(f"let {_tuple([each.text for each in variables])}{annotation} = {value}")
            scope = self.bind(scope, variables)
            # A value that is printed later stays live. Otherwise the optimizer may reuse it.
            if growing or self.chance(0.6):
                shown.extend(variables)

        if self._is_long or self.chance(0.4):
            type_ = self.rng.choice(self.favorites)
            let(type_, self._large(type_, scope), growing=False)
        while not any(each.growing for each in shown) or self._size(lines) < 200:
            if self.is_plain or self.chance(0.6):
                count = self.rng.choice([1, 1, 2, 2, 2, 3])
                types = [self.rng.choice([*self.favorites * 4, INT]) for _ in range(count)]
                type_ = of("Tuple", *types) if count > 1 else types[0]
                if count < 3 and self.chance(0.12):
                    type_ = of(self.rng.choice(["Option", "Result"]), type_)
                value = self.loop(type_, scope)
                if count == 3:
                    variables = self.variables(types)
                    lines.append(f"let {_tuple([each.text for each in variables])} = {value}")
                    scope = self.bind(scope, variables)
                    shown += variables
                    continue
            else:
                type_ = self.rng.choice([*self.favorites * 2, of("List", self.known_type(scope))])
                value = self.expression(type_, scope, 2)
            let(type_, value)
        lines.append(self.show(shown))
        for function in [each for each in self.functions if T in each.params]:
            # The statements above may not have called each generic function.
            instance = self.rng.choice([INT, INT, STRING, FLOAT])
            if function.traits <= self.traits_of(instance) and self.chance(0.5):
                (result,) = self.variables([function.result.substitute({T: instance})])
                lines.append(f"let {result.text} = {self.call(function, instance, Scope(), 0)}")
                lines.append(self.show([result]))
        return "\n\n".join([*self.declarations, "\n".join(["fn main() do", *lines, "end"])])

    def _size(self, lines: Sequence[str]) -> int:
        return sum(map(len, [*lines, *self.declarations]))

    def _large(self, type_: Type, scope: Scope) -> str:
        """Return a large collection if `_is_long` is set, and otherwise a literal."""
        if not self._is_long or type_.name not in ("List", "Map", "Set"):
            return self.literal(type_, scope, 0)
        item = of("Tuple", *type_.args) if type_.name == "Map" else type_.args[0]
        (index,) = self.variables([INT])
        value = self.expression(item, self.bind(Scope(loops=2), [index]), 1)
        items = f"(for {index.text} in 0..{self._count(scope)} do\n{value}\nend)"
        return items if type_.name == "List" else f"{type_.name}.from_list({items})"

    def _count(self, scope: Scope) -> int:
        if self._is_long and scope.loops == 0:
            return self.rng.choice([33, 127, 128, 129, 140, 260])
        return self.rng.choice([0, 1, 3, 4, 5, 6])

    def _source(self, item: Type, scope: Scope) -> str:
        """Return a bounded list for a loop to consume."""
        type_, scope = of("List", item), replace(scope.bounded(), returns=None)
        if scope.named(type_) and self.chance(0.6):
            return self.rng.choice(scope.named(type_))
        if self._is_long and scope.loops == 0:
            return self._large(type_, scope)
        if self.chance(0.15):
            return self.expression(type_, replace(scope, loops=2), 1)
        count = self.rng.randint(3, 6) if item in (INT, STRING) else 2
        return f"[{', '.join(self.leaf(item, scope) for _ in range(count))}]"

    def loop(self, type_: Type, scope: Scope) -> str:
        lists = [each.args[0] for each in self.favorites if each.name == "List"]
        item = self.rng.choice([INT, *lists * 3])
        if type_.name == "List" and self.chance(0.15):
            return self._comprehension(type_.args[0], item, scope)
        if type_.name not in ("Option", "Result") and self.chance(0.35):
            return self._reduce(type_, item, scope)
        return self._recursion(type_, item, scope)

    def _comprehension(self, result: Type, item: Type, scope: Scope) -> str:
        (variable,) = self.variables([item], growing=False)
        source = self._source(item, scope)
        if item == INT and self.chance(0.4):
            source = f"0..{self._count(scope)}"
        inner = self.bind(replace(scope, loops=scope.loops + 1), [variable])
        guard = f" when {self.expression(BOOL, inner, 1)}" if self.chance(0.3) else ""
        body = self.block(inner, lambda inner: self.expression(result, inner, 2))
        if self.chance(0.2):
            jump = self.rng.choice(["break", "continue"])
            body = f"if {self.expression(BOOL, inner, 1)} do\n{jump}\nend\n{body}"
        return f"(for {variable.text} in {source}{guard} do\n{body}\nend)"

    def _reduce(self, type_: Type, item: Type, scope: Scope) -> str:
        state = self.variables(type_.args if type_.name == "Tuple" else [type_])
        (variable,) = self.variables([item], growing=False)
        inner = self.bind(replace(scope, loops=scope.loops + 1, returns=None), [*state, variable])
        body = self._step(inner, lambda inner: _tuple(self._next_state(state, inner)))
        start = _tuple([self.initial(each.type, scope) for each in state])
        params = f"{_tuple([each.text for each in state])}, {variable.text}"
        return f"List.reduce({self._source(item, scope)}, {start}, fn ({params}) do\n{body}\nend)"

    def _recursion(self, type_: Type, item: Type, scope: Scope) -> str:
        """Declare a tail-recursive function, and return a call of it."""
        name = self.fresh("loop")
        is_wrapped = type_.name in ("Option", "Result")
        payload = type_.args[0] if is_wrapped else type_
        results = self.variables(payload.args if payload.name == "Tuple" else [payload])
        state = [*results, *self.variables([self.known_type(scope)] * self.chance(0.25))]
        over_list = self.chance(0.6)
        (driver,) = self.variables([of("List", item) if over_list else INT], growing=False)
        params = self.rng.sample([driver, *state], len(state) + 1)
        inner = self.bind(Scope(loops=scope.loops + 1, returns=type_), params)

        def call(first: str, values: Sequence[str]) -> str:
            args = dict(zip([driver, *state], [first, *values], strict=True))
            return f"{name}({', '.join(args[each] for each in params)})"

        def finish(scope: Scope) -> str:
            value = _tuple(
                [e.text if self.chance(0.8) else self.expression(e.type, scope, 1) for e in results]
            )
            return f"{'Some' if type_.name == 'Option' else 'Ok'}({value})" if is_wrapped else value

        def iterate(scope: Scope, smaller: str) -> str:
            def proceed(scope: Scope) -> str:
                return call(smaller, self._next_state(state, scope))

            if self.chance(0.25):
                test = self.expression(BOOL, scope, 1)
                return f"if {test} do\n{finish(scope)}\nelse\n{self._step(scope, proceed)}\nend"
            return self._step(scope, proceed)

        if over_list:
            count = self.rng.choice([1, 1, 1, 1, 2])
            bound = self.variables([*[item] * count, driver.type], growing=False)
            pattern = " :: ".join(each.text for each in bound)
            arms = [(pattern, iterate(self.bind(inner, bound), bound[-1].text))]
            arms.insert(
                self.rng.randrange(2) if count == 1 else 1,
                ("[]" if count == 1 else "_", finish(inner)),
            )
            body, first = self.case(driver.text, arms), self._source(item, scope)
        else:
            count = self._count(scope)
            test, step, first = self.rng.choice(
                [
                    ("<= 0", "- 1", str(count)),
                    ("== 0", "- 1", str(count)),
                    (f">= {count}", "+ 1", "0"),
                ]
            )
            rest = iterate(inner, f"{driver.text} {step}")
            body = f"if {driver.text} {test} do\n{finish(inner)}\nelse\n{rest}\nend"
            if self.chance(0.2):
                body = f"if {driver.text} {test} do\nreturn {finish(inner)}\nend\n{rest}"
        self.declare(name, params, type_, body)
        return call(first, [self.initial(each.type, scope) for each in state])

    def _step(self, scope: Scope, proceed: Callable[[Scope], str], depth: int = 2) -> str:
        """Return the body of a loop. Each path ends with the code that `proceed` generates."""

        def value(scope: Scope) -> str:
            if self.chance([0, 0.1, 0.55][depth]):
                return self.branches(scope, lambda inner: self._step(inner, proceed, depth - 1))
            return proceed(scope)

        return self.block(scope, value) if depth == 2 or self.chance(0.4) else value(scope)

    def _next_state(self, state: Sequence[Variable], scope: Scope) -> list[str]:
        values, rare = [], 0.2 if self.is_plain else 1
        for text, type_, _ in state:
            others = [name for name in scope.named(type_) if name != text]
            other = self.rng.choice(others or [text])
            (kind,) = self.rng.choices(
                ["keep", "update", "take", "update other", "reset", "join", "any"],
                [4 if len(state) > 1 else 1, 8, 3, 1.5 * rare, 1.5, rare, 1.5 * rare],
            )
            if kind == "keep":
                values.append(text)
            elif kind == "take":
                values.append(other)
            elif kind == "reset":
                values.append(self.initial(type_, scope.bounded()))
            elif kind == "any":
                values.append(self.expression(type_, scope, 2))
            elif kind == "join" and self._may_double and scope.loops == 1 and type_.name == "List":
                self._may_double = False
                values.append(f"{text} ++ {other}")
            else:
                values.append(self.update(text if kind == "update" else other, type_, scope, 1))
        return values


def _tuple(items: Sequence[str]) -> str:
    return items[0] if len(items) == 1 else f"({', '.join(items)})"
