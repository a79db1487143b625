"""Mutation of Mesh programs. Most mutants have type errors, which the compiler must notice."""

import re
from collections.abc import Callable, Sequence
from random import Random
from typing import Any

from meshc.source import Source
from meshc.syntax import parse, tree
from meshc.syntax.walk import descendants

Edit = tuple[int, int, str]
"""The start and the end of a piece of source, and its replacement."""

_TYPES = ["Int", "Float", "String", "Bool", "Json", "Atom", "List", "Tuple", "Option", "Map", "T"]
_BUILT_IN_TYPES = [*_TYPES[:-1], "Result", "Never", "Set", "Range", "Ordering", "Iter", "Bytes"]
_LITERALS = ["0", "-7", "9223372036854775807", "2.5", '"a"', "true", ":ok", "()", "[]", "None"]
_LITERALS += ["json { id: 1 }", "(1, 2)", "%{}", 'panic("stop")', "fn x -> x end", "0..2"]
_OPERATORS = ["+ - * / %", "== != < <= > >=", "and or == !=", "<> :: + .."]
_TRAITS = ["Eq", "Ord", "Hash", "Debug", "Display", "Json", "Add", "Mul", "Default"]


def nodes_of(source: str) -> list[tree.Node]:
    """Return all nodes of a program's AST, parents first."""
    module, _ = parse(Source("main.mpl", source))
    return [node for node in descendants(module) if node.span.start < node.span.end][1:]


def apply(source: str, edits: Sequence[Edit]) -> str:
    """Apply edits to a source. An edit that overlaps a later one is skipped."""
    limit = len(source)
    for start, end, text in sorted(edits, reverse=True):
        if end <= limit:
            source, limit = source[:start] + text + source[end:], start
    return source


def mutate(source: str, rng: Random) -> str:
    """Return a program with one or two random changes."""
    mutator = _Mutator(source, rng)
    edits: list[Edit] = []
    for _ in range(rng.choice([1, 1, 1, 2])):
        edits += mutator.edits()
    return apply(source, edits)


class _Mutator:
    def __init__(self, source: str, rng: Random) -> None:
        self._source = source
        self._rng = rng
        self._nodes = nodes_of(source)

    def edits(self) -> list[Edit]:
        """Return the edits of one mutation."""
        rules: list[tuple[Any, Callable[[Any], list[Edit]]]] = [
            (tree.TypeName, self._replace_type),
            (tree.Name, self._replace_name),
            (tree.Call | tree.Spawn | tree.Tuple, self._change_arguments),
            (tree.Clause, self._change_parameters),
            (tree.Binary, self._replace_operator),
            (tree.Int | tree.Float | tree.String | tree.Bool | tree.Atom, self._replace_literal),
            (tree.Call, self._respell_call),
            (tree.StructDef | tree.SumDef, self._rename_to_built_in),
            (tree.StructDef | tree.SumDef | tree.ImplDef, self._replace_trait),
            (tree.Param | tree.Let, self._remove_annotation),
            (tree.Expr, self._transplant),
            (tree.Pattern, self._transplant),
            (tree.Expr, self._wrap),
            (tree.Arm | tree.Let | tree.ImplDef | tree.FunctionDef, self._remove_or_repeat),
        ]
        self._rng.shuffle(rules)
        for classes, rule in rules:
            candidates = self._all(classes)
            if candidates and (edits := rule(self._rng.choice(candidates))):
                return edits
        return []

    def _all(self, classes: Any) -> list[Any]:
        return [node for node in self._nodes if isinstance(node, classes)]

    def _text(self, node: tree.Node) -> str:
        return self._source[node.span.start : node.span.end]

    def _replace(self, node: tree.Node, choices: Sequence[str]) -> list[Edit]:
        others = [text for text in choices if text != self._text(node)]
        return [(*node.span, self._rng.choice(others))] if others else []

    def _replace_type(self, node: tree.TypeName) -> list[Edit]:
        present = [*map(self._text, self._all(tree.TypeExpr))]
        return self._replace(node, self._rng.choice([present, _TYPES]))

    def _replace_name(self, node: tree.Name) -> list[Edit]:
        names = sorted(self._all(tree.Name), key=lambda n: abs(n.span.start - node.span.start))
        return self._replace(node, [name.name for name in names[:10]])

    def _reorder(self, parts: Sequence[tree.Node]) -> list[Edit]:
        if len(parts) < 2:
            return []
        if self._rng.random() < 0.2:
            return [(parts[-2].span.end, parts[-1].span.end, "")]
        first, second = self._rng.sample(parts, 2)
        return [(*first.span, self._text(second)), (*second.span, self._text(first))]

    def _change_arguments(self, node: tree.Call | tree.Spawn | tree.Tuple) -> list[Edit]:
        return self._reorder(node.items if isinstance(node, tree.Tuple) else node.args)

    def _change_parameters(self, node: tree.Clause) -> list[Edit]:
        return self._reorder(node.params)

    def _replace_operator(self, node: tree.Binary) -> list[Edit]:
        groups = [group.split() for group in _OPERATORS if node.op in group.split()]
        return [(*node.op_span, self._rng.choice(self._rng.choice(groups)))]

    def _replace_literal(self, node: tree.Node) -> list[Edit]:
        return self._replace(node, _LITERALS)

    def _respell_call(self, node: tree.Call) -> list[Edit]:
        if node.keywords or node.trailing:
            return []
        callee, args = self._text(node.callee), [*map(self._text, node.args)]
        name = callee.rpartition(".")[2]
        spellings = [f"(fn (f) -> f({', '.join(args)}) end)({callee})"]
        if isinstance(node.callee, tree.Field):
            receiver = self._text(node.callee.object)
            spellings.append(f"{name}({', '.join([receiver] * receiver[:1].islower() + args)})")
        if args:
            at = self._rng.randrange(len(args))
            rest = ", ".join(args[:at] + args[at + 1 :])
            spellings.append(f"(({args[at]}) |{at + 1 if at else ''}> {callee}({rest}))")
            spellings.append(f"({args[0]}).{name}({', '.join(args[1:])})")
        return self._replace(node, spellings)

    def _rename_to_built_in(self, node: tree.StructDef | tree.SumDef) -> list[Edit]:
        name = self._rng.choice(_BUILT_IN_TYPES)
        return [(*word.span(), name) for word in re.finditer(rf"\b{node.name}\b", self._source)]

    def _replace_trait(self, node: tree.Node) -> list[Edit]:
        words = [*re.finditer(rf"\b({'|'.join(_TRAITS)})\b", self._text(node))]
        if not words:
            return []
        start, end = self._rng.choice(words).span()
        return [(node.span.start + start, node.span.start + end, self._rng.choice(_TRAITS))]

    def _remove_annotation(self, node: tree.Param | tree.Let) -> list[Edit]:
        if node.annotation is None:
            return []
        start = self._source.rfind("::", 0, node.annotation.span.start)
        return [(start, node.annotation.span.end, "")]

    def _transplant(self, node: tree.Node) -> list[Edit]:
        classes = tree.Pattern if isinstance(node, tree.Pattern) else tree.Expr
        texts = [*map(self._text, self._all(classes))]
        return self._replace(node, [text for text in texts if len(text) < 60])

    def _wrap(self, node: tree.Node) -> list[Edit]:
        text, other = self._text(node), self._rng.choice(_LITERALS)
        wrappers = [
            f"(if true do {text} else {other} end)",
            f"(if false do {text} else {other} end)",
            f"List.last([{text}, {other}])",
            f"(fn () -> {text} end)()",
            f"Some({text})?",
        ]
        return self._replace(node, wrappers)

    def _remove_or_repeat(self, node: tree.Node) -> list[Edit]:
        text = self._text(node)
        return self._replace(node, ["", f"{text}\n{text}"])
