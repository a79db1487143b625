"""Generator of random pipelines over a list or range, and of expressions that consume them.

The compiler fuses the steps of a pipeline into one loop if the difference is unobservable.
"""

from collections.abc import Callable
from typing import Any

from tests.fuzz.generators.random_expressions import Expressions
from tests.fuzz.generators.random_meaning import Expr, Names, Scope, wrap

_Step = Callable[[list[Any], Scope], list[Any]]


class Pipes(Expressions):
    def _int(self, names: Names, depth: int) -> Expr:
        if depth > 0 and self.random.random() < 0.15:
            kinds = [self._int_total, self._int_item, self._int_table]
            return self.random.choice(kinds)(names, depth - 1)
        return super()._int(names, depth)

    def _list(self, names: Names, depth: int) -> Expr:
        if depth > 0 and self.random.random() < 0.3:
            return self._list_pipe(names, depth - 1)
        return super()._list(names, depth)

    def _list_pipe(self, names: Names, depth: int) -> Expr:
        if self.random.random() < 0.3:
            low, high = self.random.randint(-2, 2), self.random.randint(0, 4)
            source = Expr(f"({low}..{high})", lambda scope: list(range(low, high)))
            texts = [f"{source.text}.{self.random.choice(['map', 'filter'])}"]
        else:
            source, texts = self.expression(names, "List", depth), []
        steps: list[_Step] = []
        count = self.random.randint(1, 3)
        for at in range(count):
            kind = self.random.choice(["map", "filter", "flat_map"])
            if at == 0 and texts:
                kind = texts[0].rpartition(".")[2]
            body, step = getattr(self, f"_{kind}_step")(names, depth)
            closure = f"(fn(k) -> {body} end)"
            texts.append(closure if at == 0 and texts else f" |> List.{kind}{closure}")
            steps.append(step)

        def run(scope: Scope) -> Any:
            items = source.run(scope)
            for step in steps:
                items = step(items, scope)
            return items

        start = "" if texts[0].startswith("(") else source.text
        return Expr(f"({start}{''.join(texts)})", run)

    def _inside(self, names: Names, *more: str) -> Names:
        inner = names.child(in_loop=False, result=None)
        for name in ("k", *more):
            inner.add(name, "Int")
        return inner

    def _map_step(self, names: Names, depth: int) -> tuple[str, _Step]:
        value = self.expression(self._inside(names), "Int", depth)
        return value.text, lambda items, scope: [value.run({**scope, "k": k}) for k in items]

    def _filter_step(self, names: Names, depth: int) -> tuple[str, _Step]:
        test = self.expression(self._inside(names), "Bool", depth)
        return test.text, lambda items, scope: [k for k in items if test.run({**scope, "k": k})]

    def _flat_map_step(self, names: Names, depth: int) -> tuple[str, _Step]:
        value = self.expression(self._inside(names), "List", depth)

        def step(items: list[Any], scope: Scope) -> list[Any]:
            return [item for k in items for item in value.run({**scope, "k": k})]

        return value.text, step

    def _int_total(self, names: Names, depth: int) -> Expr:
        """Generate a pipeline that ends in a sum or in a `reduce` with a single-expression body."""
        items = self._list_pipe(names, depth)
        if self.random.random() < 0.3:
            return Expr(f"List.sum({items.text})", lambda scope: wrap(sum(items.run(scope))))
        start = self.expression(names, "Int", 0)
        step = self.expression(self._inside(names, "acc"), "Int", depth)

        def run(scope: Scope) -> Any:
            first = start.run(scope)
            values, acc = items.run(scope), first
            for k in values:
                acc = step.run({**scope, "acc": acc, "k": k})
            return acc

        text = f"({items.text} |> List.reduce({start.text}, fn(acc, k) -> {step.text} end))"
        return Expr(text, run)

    def _int_item(self, names: Names, depth: int) -> Expr:
        """Generate a read of a pipeline's first element, its last element or a computed index."""
        items, index = self._list_pipe(names, depth), self.expression(names, "Int", depth)
        self.fresh += 1
        made, size = f"items{self.fresh}", f"size{self.fresh}"
        accessor = self.random.choice(["get", "get", "head", "last"])
        text = (
            f"(if true do\nlet {made} = {items.text}\nlet {size} = List.length({made})\n"
            f"if {size} == 0 do\n0\nelse\n"
        )
        text += (
            f"List.get({made}, ({index.text} % {size} + {size}) % {size})"
            if accessor == "get"
            else (f"List.{accessor}({made}) + {size}")
        )

        def run(scope: Scope) -> Any:
            found = items.run(scope)
            if not found:
                return 0
            if accessor == "get":
                return found[index.run(scope) % len(found)]
            return wrap(found[0 if accessor == "head" else -1] + len(found))

        return Expr(f"{text}\nend\nelse\n0\nend)", run)

    def _int_table(self, names: Names, depth: int) -> Expr:
        """Generate a `reduce` that builds a map, followed by a filter and a sum of its entries."""
        items = self._list_pipe(names, depth)
        inner = self._inside(names)
        key = self.expression(inner, "Int", depth)
        value = self.expression(inner, "Int", depth)
        test = self.expression(inner, "Bool", depth)
        part = self.random.choice(["keys", "values"])
        if self.random.random() < 0.5:
            put = f"Map.put(m, {key.text}, Map.get_or(m, k, 0) + {value.text})"
        else:
            put = f"Map.update(m, {key.text}, k, fn(old) -> old + {value.text} end)"
        text = f"(({items.text} |> List.reduce(%{{}}, fn(m, k) -> {put} end))"
        text += f" |> Map.filter(fn(k, _) -> {test.text} end) |> Map.{part} |> List.sum)"

        def run(scope: Scope) -> Any:
            table: dict[int, int] = {}
            for k in items.run(scope):
                here = {**scope, "k": k}
                at = key.run(here)
                if put.startswith("Map.put"):
                    before = table.get(k, 0)
                    table[at] = wrap(before + value.run(here))
                elif at in table:
                    table[at] = wrap(table[at] + value.run(here))
                else:
                    table[at] = k
            kept = [(k, v) for k, v in table.items() if test.run({**scope, "k": k})]
            return wrap(sum(v if part == "values" else k for k, v in kept))

        return Expr(text, run)
