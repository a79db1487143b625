"""Generator of code that uses a struct, a sum type, and an interface for both and for Int.

The model represents a `Pair` as ("Pair", left, right), and a `Shape` as ("Dot",), ("One", a) or
("Two", a, b).
"""

from collections.abc import Callable
from typing import Any

from tests.fuzz.generators.random_meaning import EarlyReturn, Expr, Names, Scope, wrap
from tests.fuzz.generators.random_patterns import Test
from tests.fuzz.generators.random_pipes import Pipes

Method = Callable[[Any, int], Any]

DECLARED = """struct Pair do
  left :: Int
  right :: Int
end

type Shape do
  Dot
  One(Int)
  Two(Int, Int)
end"""
VARIANTS = {"Dot": 0, "One": 1, "Two": 2}


class Types(Pipes):
    def declare_types(self) -> None:
        """Declare the types, the interface, its impls and a function that is generic over them."""
        self.methods: dict[str, Method] = {}
        pair = self._body(Names(), {"l": "self.left", "r": "self.right"})
        shapes = {name: self._body(Names(), {}, count) for name, count in VARIANTS.items()}
        number = self._body(Names(), {"own": "self"})
        both = Names()
        both.add("first", "Int")
        both.add("second", "Int")
        default = self.expression(both, "Int", 1)
        clauses = [
            f"  fn measure({self._variant(name)}, by) do\n{body.text}\n  end"
            for name, body in shapes.items()
        ]
        self.texts += [
            DECLARED,
            "interface Measured do\n  fn measure(self, by :: Int) -> Int\n"
            "  fn both(self, by :: Int) -> Int do\n    let first = self.measure(by)\n"
            f"    let second = self.measure(1)\n    let value = {default.text}\n    value\n"
            "  end\nend",
            f"impl Measured for Pair do\n  fn measure(self, by) do\n{pair.text}\n  end\nend",
            "impl Measured for Shape do\n" + "\n".join(clauses) + "\nend",
            f"impl Measured for Int do\n  fn measure(self, by) do\n{number.text}\n  end\nend",
            "fn general<T>(value :: T, by :: Int) -> Int where T: Measured do\n"
            "  value.measure(by) - value.both(by)\nend",
        ]

        def measure(value: Any, by: int) -> Any:
            if isinstance(value, int):
                return _called(number, {"own": value, "by": by})
            if value[0] == "Pair":
                return _called(pair, {"l": value[1], "r": value[2], "by": by})
            parts = {f"p{at}": part for at, part in enumerate(value[1:])}
            return _called(shapes[value[0]], {**parts, "by": by})

        def both_(value: Any, by: int) -> Any:
            first = measure(value, by)
            return default.run({"first": first, "second": measure(value, 1)})

        def general(value: Any, by: int) -> Any:
            first = measure(value, by)
            return wrap(first - both_(value, by))

        self.methods = {"measure": measure, "both": both_, "general": general}

    def _body(self, names: Names, lets: dict[str, str], count: int = 0) -> Expr:
        """Generate a method body that can use `by`, the `lets` and `count` variant fields."""
        names.result = "Int"
        names.add("by", "Int")
        for name in [*lets, *(f"p{at}" for at in range(count))]:
            names.add(name, "Int")
        block = self.block(names, "Int", 2)
        bound = "".join(f"let {name} = {value}\n" for name, value in lets.items())
        return Expr(bound + block.text, block.run)

    def _variant(self, name: str) -> str:
        parts = ", ".join(f"p{at}" for at in range(VARIANTS[name]))
        return f"{name}({parts})" if parts else name

    # Constructors

    def _pair(self, names: Names, depth: int) -> Expr:
        left, right = self.expression(names, "Int", depth), self.expression(names, "Int", depth)
        known = names.by_type.get("Pair")
        if known and self.random.random() < 0.4:
            name = self.random.choice(known)
            return Expr(
                f"%{{{name} | left: {left.text}}}",
                lambda scope: ("Pair", left.run(scope), scope[name][2]),
            )
        if self.random.random() < 0.5:
            return Expr(
                f"Pair {{ left: {left.text}, right: {right.text} }}",
                lambda scope: ("Pair", left.run(scope), right.run(scope)),
            )

        def turned(scope: Scope) -> Any:
            second = right.run(scope)
            return ("Pair", left.run(scope), second)

        return Expr(f"Pair {{ right: {right.text}, left: {left.text} }}", turned)

    def _shape(self, names: Names, depth: int) -> Expr:
        name, count = self.random.choice([*VARIANTS.items()])
        parts = [self.expression(names, "Int", depth - 1) for _ in range(count)]
        text = f"{name}({', '.join(part.text for part in parts)})" if parts else name
        return Expr(text, lambda scope: (name, *(part.run(scope) for part in parts)))

    # Field accesses, method calls and pattern matching

    def _int_field(self, names: Names, depth: int) -> Expr:
        pair = self.expression(names, "Pair", depth)
        at = self.random.choice([1, 2])
        return Expr(f"({pair.text}).{('left', 'right')[at - 1]}", lambda scope: pair.run(scope)[at])

    def _int_pair_loop(self, names: Names, depth: int) -> Expr:
        pair = self.expression(names, "Pair", depth)
        at = self.random.choice([1, 2])
        field = ("left", "right")[at - 1]
        pattern = self.random.choice(["Pair { @: with }", "Pair { @: _ as with } as _whole"])
        loop = f"for {pattern.replace('@', field)} in [{pair.text}] do\nwith\nend"
        return Expr(f"List.head({loop})", lambda scope: pair.run(scope)[at])

    def _int_method(self, names: Names, depth: int) -> Expr:
        if not self.methods:
            return self._int_say(names, depth)
        type_ = self.random.choice(["Pair", "Shape", "Int"])
        receiver = self.expression(names, type_, depth)
        by = self.expression(names, "Int", depth)
        name = self.random.choice([*self.methods])
        method = self.methods[name]
        forms = [
            f"({receiver.text}).{name}({by.text})",
            f"Measured.{name}({receiver.text}, {by.text})",
        ]
        general = f"general({receiver.text}, {by.text})"

        def run(scope: Scope) -> Any:
            value = receiver.run(scope)
            return method(value, by.run(scope))

        return Expr(general if name == "general" else self.random.choice(forms), run)

    def _int_shape_case(self, names: Names, depth: int) -> Expr:
        subject = self.expression(names, "Shape", depth)

        def pattern(inner: Names) -> tuple[str, Test]:
            name, count = self.random.choice([*VARIANTS.items()])
            parts = [self.int_pattern(inner, f"{'ab'[at]}") for at in range(count)]
            text = f"{name}({', '.join(text for text, _ in parts)})" if parts else name

            def test(value: Any, scope: Scope) -> bool:
                tests = zip(parts, value[1:], strict=True) if value[0] == name else ()
                return value[0] == name and all(part[1](v, scope) for part, v in tests)

            return text, test

        text, choose = self._arms(names, depth, pattern)
        return Expr(
            f"(case {subject.text} do\n{text}\nend)",
            lambda scope: choose(subject.run(scope), scope),
        )


def _called(body: Expr, scope: Scope) -> Any:
    try:
        return body.run(scope)
    except EarlyReturn as returned:
        return returned.value
