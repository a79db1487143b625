"""From parse nodes to statements and items."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from parsimonious.nodes import Node

from meshc.syntax import literals
from meshc.syntax.builder.processes import ProcessBuilder
from meshc.syntax.builder.walker import Walker
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tree import (
    AliasDef,
    Block,
    Bound,
    Clause,
    FunctionDef,
    ImplDef,
    Import,
    InterfaceDef,
    Let,
    MethodSignature,
    ModuleDef,
    PythonCode,
    Return,
    SchemaOption,
    Span,
    StructDef,
    StructField,
    SumDef,
    TypeExpr,
    TypeTuple,
    Variant,
)

_STR, _ATOM, _TRUE, _FALSE = (CODE[n] for n in ("STR", "ATOM", "true", "false"))
_SCHEMA_VALUES = {
    "table": ("a string", frozenset({_STR})),
    "primary_key": ("an atom", frozenset({_ATOM})),
    "timestamps": ("`true` or `false`", frozenset({_TRUE, _FALSE})),
    "belongs_to": ("an atom", frozenset({_ATOM})),
    "has_many": ("an atom", frozenset({_ATOM})),
    "has_one": ("an atom", frozenset({_ATOM})),
}
_RELATIONS = frozenset({"belongs_to", "has_many", "has_one"})
# What `@cluster` without a number means.
_DEFAULT_CLUSTER_COUNT = 2


class TreeBuilder(ProcessBuilder):
    """Statements and items; the complete builder."""

    # ------------------------------------------------------------ statements

    def on_let(self, n: Node) -> Let:
        _, target, annotation, _, value = n.children
        inner, as_part = target.children
        pattern = self.named(target, self.walk(inner), as_part)
        return Let(self.span(n), pattern, self.optional(annotation), self.walk(value))

    def on_return(self, n: Node) -> Return:
        value = n.children[1]
        if value.expr.name == "return_nothing":
            return Return(self.span(n), None)
        return Return(self.span(n), self.walk(value))

    def on_import(self, n: Node) -> Import:
        _, path, star = n.children
        if star.children:
            self.glob_import(star, self.path(path))
        return Import(self.span(n), self.path(path), self.span(path), None)

    def on_from_import(self, n: Node) -> Import:
        _, path, _, listed = n.children
        if listed.expr.name == "star":
            self.glob_import(listed, self.path(path))
            indices = []
        else:
            names = listed.children[1] if listed.expr.name == "name_block" else listed
            indices = self.words(names)
        found = tuple((self.word(index), self.token_span(index)) for index in indices)
        return Import(self.span(n), self.path(path), self.span(path), found)

    def glob_import(self, n: Node, path: tuple[str, ...]) -> None:
        module = ".".join(path)
        self.problem(
            n,
            "glob imports are not allowed: name what you import",
            label="expected names",
            help=f"write `from {module} import name, Other`",
        )

    # ------------------------------------------------------------ functions

    def on_fn_def(self, n: Node) -> FunctionDef:
        decorator, public, _, name, generics, params, result, where, guard, body = n.children
        is_expression = body.expr.name == "expr_body"
        block = self.expression_block(body.children[1]) if is_expression else self.on_do_block(body)
        clause_span = Span(self.starts[name.end], self.ends[n.end - 1])
        clause = Clause(clause_span, self.clause_params(params), self.guard(guard), block)
        return FunctionDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            self.walk(result.children[0].children[1]) if result.children else None,
            self.bounds(where),
            clause,
            is_expression,
            self.cluster_count(decorator),
            self.doc(n),
        )

    def python_code(self, n: Node, parameters: tuple[str, ...] | None = None) -> PythonCode:
        """What `@python("…", :option)` says."""
        text = n.start + 3
        options = tuple(self.word(option.start + 1)[1:] for option in n.children[4].children)
        return PythonCode(self.token_span(text), self.string_at(text), options, parameters)

    def on_python_fn(self, n: Node) -> FunctionDef:
        code, public, _, name, generics, params, result, lone = n.children
        if lone.children:
            self.problem(
                lone,
                "the type of an error stands behind that of the result",
                help="without a result write `-> () ! String`",
            )
        own = self.plain_params(params, "a Python function", used=True)
        names = tuple(getattr(param.pattern, "name", "_") for param in own)
        body = self.python_code(code, names if params.children else None)
        given = self.result_type(result) or TypeTuple(body.span, ())
        return FunctionDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            given,
            (),
            Clause(self.span(n), own, None, Block(body.span, (body,))),
            True,
            None,
            self.doc(n),
        )

    def on_python_type(self, n: Node) -> SumDef:
        code, public, _, name, generics = n.children
        return SumDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            (),
            ("Display", "Debug", "Eq", "Hash"),
            self.doc(n),
            self.python_code(code),
        )

    def cluster_count(self, n: Node) -> int | None:
        """The count of `@cluster(N)`."""
        if not n.children:
            return None
        _, name, count = n.children[0].children
        word = self.word(name.start)
        if word != "cluster":
            self.problem(
                name,
                f"unknown decorator `@{word}`",
                help="the decorators are `@cluster` and `@python`",
            )
            return None
        if not count.children:
            return _DEFAULT_CLUSTER_COUNT
        return self.int_at(count.start + 1)

    def type_params(self, n: Node) -> tuple[str, ...]:
        if not n.children:
            return ()
        return tuple(self.word(index) for index in self.optional_words(n.children[0].children[1]))

    def bounds(self, n: Node) -> tuple[Bound, ...]:
        if not n.children:
            return ()
        _, first, more = n.children[0].children
        return tuple(
            Bound(self.span(b), self.word(b.start), self.path(b.children[2]))
            for b in [first, *(m.children[1] for m in more.children)]
        )

    def result_type(self, n: Node) -> TypeExpr | None:
        return self.walk(n.children[0].children[1]) if n.children else None

    # ------------------------------------------------------------ types

    def deriving(self, n: Node) -> tuple[str, ...] | None:
        if not n.children:
            return None
        clause = n.children[0]
        word = self.word(clause.start)
        if word != "deriving":
            # The layout pass takes whatever name stands there for it.
            help_ = "did you mean `deriving`?"
            self.problem_at(clause.start, f"expected `deriving`, found `{word}`", help=help_)
        return tuple(self.word(index) for index in self.optional_words(clause.children[2]))

    def on_struct_def(self, n: Node) -> StructDef:
        public, _, name, generics, _, members, _, deriving = n.children
        fields: list[StructField] = []
        options: list[SchemaOption] = []
        for line in members.children:
            if line.expr.name == "member":
                self.member(line, fields, options)
        return StructDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            tuple(fields),
            tuple(options),
            self.deriving(deriving),
            self.doc(n),
        )

    def member(self, n: Node, fields: list[StructField], options: list[SchemaOption]) -> None:
        word = self.word(n.start)
        rest = n.children[1].children[0] if n.children[1].children else None
        has_value = rest is not None and rest.expr.name == "schema_args"
        if word in _SCHEMA_VALUES:
            what, kinds = _SCHEMA_VALUES[word]
            if not has_value or self.kinds[n.start + 1] not in kinds:
                self.problem_at(
                    n.start,
                    f"expected {what} after `{word}`",
                    help=f"`{word}` declares a part of the schema and cannot name a field",
                )
                return
            self.schema_option(n, word, options)
        elif has_value:
            self.problem_at(
                n.start + 1,
                f"expected `::` after the field name `{word}`",
                help=f"a field is written `{word} :: Type`",
            )
        else:
            annotation = self.walk(rest) if rest is not None else None
            fields.append(StructField(self.span(n), word, annotation))

    def schema_option(self, n: Node, word: str, options: list[SchemaOption]) -> None:
        index = n.start + 1
        kind = self.kinds[index]
        target = n.children[1].children[0].children[1]
        name: str | None = None
        if word in _RELATIONS:
            if not target.children:
                self.problem_at(
                    index,
                    f"expected the related type after `{word} {self.word(index)}`",
                    help=f"`{word} {self.word(index)}, Type`",
                )
                return
            name = self.word(target.start + 1)
        elif target.children:
            self.problem(target, f"`{word}` takes one value")
        value: str | bool
        if kind == _STR:
            value = literals.unescape(literals.unquoted(self.word(index))[0])
        elif kind == _ATOM:
            value = self.word(index)[1:]
        else:
            value = kind == _TRUE
        options.append(SchemaOption(self.span(n), word, value, name))

    def on_sum_def(self, n: Node) -> SumDef:
        public, _, name, generics, _, variants, _, deriving = n.children
        return SumDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            tuple(self.variant(v) for v in variants.children if v.expr.name == "variant"),
            self.deriving(deriving),
            self.doc(n),
        )

    def variant(self, n: Node) -> Variant:
        name, end = n.children
        fields = []
        if end.children and end.children[0].children[1].children:
            listed = end.children[0].children[1].children[0]
            for f in [listed.children[0], *(m.children[1] for m in listed.children[1].children)]:
                label, type_ = f.children
                fields.append(
                    (self.word(label.start) if label.children else None, self.walk(type_))
                )
        return Variant(
            self.span(n), self.word(name.start), self.token_span(name.start), tuple(fields)
        )

    def on_alias(self, n: Node) -> AliasDef:
        public, _, name, generics, _, target = n.children
        return AliasDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            self.walk(target),
            self.doc(n),
        )

    # ------------------------------------------------------------ interfaces

    def on_interface(self, n: Node) -> InterfaceDef:
        public, _, name, generics, _, lines, _ = n.children
        methods = [self.signature(s) for s in lines.children if s.expr.name == "signature"]
        associated = [s.start + 1 for s in lines.children if s.expr.name == "associated"]
        return InterfaceDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.type_params(generics),
            tuple(self.word(index) for index in associated),
            tuple(methods),
            self.doc(n),
        )

    def signature(self, n: Node) -> MethodSignature:
        _, name, params, result, body = n.children
        return MethodSignature(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            self.plain_params(params, "an interface method"),
            self.result_type(result),
            self.optional(body),
        )

    def on_impl(self, n: Node) -> ImplDef:
        _, trait, args, _, target, target_args, where, _, lines, _ = n.children
        if target_args.children:
            self.problem(
                target_args,
                "the type of an `impl` is named without arguments",
                help=f"write `for {self.word(target.start)}`",
            )
        associated = []
        methods = []
        for line in lines.children:
            if line.expr.name == "fn_def":
                method = self.on_fn_def(line)
                if method.cluster is not None:
                    self.problem_at(line.start, "`@cluster` cannot stand on a method")
                methods.append(method)
            elif line.expr.name == "associated_type":
                _, name, _, type_ = line.children
                associated.append((self.word(name.start), self.walk(type_)))
        return ImplDef(
            self.span(n),
            self.path(trait),
            self.type_args(args),
            self.path(target),
            self.type_args(target_args),
            self.bounds(where),
            tuple(associated),
            tuple(methods),
        )

    def on_module(self, n: Node) -> ModuleDef:
        public, _, name, body = n.children
        return ModuleDef(
            self.span(n),
            self.word(name.start),
            self.token_span(name.start),
            bool(public.children),
            self.on_do_block(body),
            self.doc(n),
        )


def _methods() -> dict[str, Callable[[Any, Node], Any]]:
    """Rule name → method, over all the classes of the builder."""
    found: dict[str, Callable[[Any, Node], Any]] = {}
    for class_ in reversed(TreeBuilder.__mro__):
        for name, method in vars(class_).items():
            if name.startswith("on_"):
                found[name.removeprefix("on_")] = method
    return found


Walker.rules = _methods()
