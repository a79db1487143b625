"""Builder rules for statements and definitions."""

from parsimonious.nodes import Node

from meshc.discovery import pascal_case
from meshc.syntax import literals
from meshc.syntax.builder.blocks import build_do_block, build_expression_block, build_guard
from meshc.syntax.builder.context import TreeBuilder, rule
from meshc.syntax.builder.decorators import (
    build_function_decorators,
    build_stored_name,
    reject_decorators,
    span_after,
)
from meshc.syntax.builder.generics import build_bounds, build_type_params, open_type_params
from meshc.syntax.builder.parameters import build_clause_params, build_plain_params
from meshc.syntax.builder.patterns import build_type_args, with_as_name
from meshc.syntax.builder.processes import doc_comment
from meshc.syntax.token_kinds import CODE
from meshc.syntax.tree import (
    AliasDef,
    Block,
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
    StoredName,
    StructDef,
    StructField,
    SumDef,
    TypeExpr,
    TypeName,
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


# ------------------------------------------------------------ statements


@rule("let")
def _let(cx: TreeBuilder, n: Node) -> Let:
    _, target, annotation, _, value = n.children
    inner, as_part = target.children
    pattern = with_as_name(cx, target, cx.walk(inner), as_part)
    return Let(cx.span(n), pattern, cx.optional(annotation), cx.walk(value))


@rule("return")
def _return(cx: TreeBuilder, n: Node) -> Return:
    value = n.children[1]
    if value.expr.name == "return_nothing":
        return Return(cx.span(n), None)
    return Return(cx.span(n), cx.walk(value))


@rule("import")
def _import(cx: TreeBuilder, n: Node) -> Import:
    _, path, star, as_part = n.children
    if star.children:
        _glob_import(cx, star, cx.path(path))
    if not as_part.children:
        return Import(cx.span(n), cx.path(path), cx.span(path), None)
    at = as_part.start
    alias = cx.word(at + 1)
    if cx.word(at) != "as":
        message = f"unexpected `{cx.word(at)}` after an import"
        cx.problem_at(at, message, help="to rename the module, write `as` and the new name")
    elif not alias[:1].isupper():
        message = f"`{alias}` cannot name a module: module names begin with a capital letter"
        cx.problem_at(at + 1, message, help=f"write `{alias.lstrip('_').capitalize() or 'Name'}`")
    return Import(cx.span(n), cx.path(path), cx.span(path), None, alias, cx.token_span(at + 1))


@rule("from_import")
def _from_import(cx: TreeBuilder, n: Node) -> Import:
    _, path, _, listed = n.children
    if listed.expr.name == "star":
        _glob_import(cx, listed, cx.path(path))
        indices = []
    else:
        names = listed.children[1] if listed.expr.name == "name_block" else listed
        indices = cx.words(names)
    imported_names = tuple((cx.word(index), cx.token_span(index)) for index in indices)
    return Import(cx.span(n), cx.path(path), cx.span(path), imported_names)


def _glob_import(cx: TreeBuilder, n: Node, path: tuple[str, ...]) -> None:
    module = ".".join(path)
    cx.problem(
        n,
        "glob imports are not allowed: list the names to import",
        label="expected names",
        help=f"write `from {module} import name, Other`",
    )


# ------------------------------------------------------------ functions


@rule("fn_def")
def _fn_def(cx: TreeBuilder, n: Node) -> FunctionDef:
    decorators, public, _, name, generics, params, result, where, guard, body = n.children
    open_type_params(cx, n, generics)
    decorated = build_function_decorators(cx, decorators, cx.word(name.start))
    is_expression = body.expr.name == "expr_body"
    block = (
        build_expression_block(cx, body.children[1]) if is_expression else build_do_block(cx, body)
    )
    clause_span = Span(cx.starts[name.end], cx.ends[n.end - 1])
    clause = Clause(clause_span, build_clause_params(cx, params), build_guard(cx, guard), block)
    return FunctionDef(
        *cx.header(n, name),
        bool(public.children),
        build_type_params(cx, generics),
        _result_type(cx, result),
        build_bounds(cx, where),
        clause,
        is_expression,
        decorated.cluster,
        doc_comment(cx, n),
        decorated.durable,
        decorated.stored,
        decorated.indexes,
    )


def _python_code(cx: TreeBuilder, n: Node, parameters: tuple[str, ...] | None = None) -> PythonCode:
    """Build the `PythonCode` node for a `@python("…", :option)` decorator."""
    text = n.start + 3
    code = PythonCode(cx.token_span(text), cx.string_at(text), (), parameters)
    for at in (option.start + 1 for option in n.children[4].children):
        if cx.kinds[at] == CODE["ATOM"]:
            code.options += (cx.word(at)[1:],)
        elif cx.word(at) == "codec" and code.codec is None:
            code.codec = cx.string_at(at + 2)
        else:
            help_ = '`@python` takes options such as `:data`, and at most one `codec: "module"`'
            cx.problem_at(at, f"unexpected option `{cx.word(at)}:`", help=help_)
    return code


@rule("python_fn")
def _python_fn(cx: TreeBuilder, n: Node) -> FunctionDef:
    decorators, code, public, _, name, generics, params, result, lone = n.children
    help_ = "only `@step` can be combined with `@python`"
    reject_decorators(cx, decorators, "a `@python` function", "step", help_)
    decorated = build_function_decorators(cx, decorators, cx.word(name.start))
    if lone.children:
        cx.problem(
            lone,
            "the error type must follow a result type",
            help="if the function returns no value, write `-> () ! String`",
        )
    parameters = build_plain_params(cx, params, "a Python function", used=True)
    names = tuple(getattr(param.pattern, "name", "_") for param in parameters)
    body = _python_code(cx, code, names if params.children else None)
    result_type = _result_type(cx, result) or TypeTuple(body.span, ())
    return FunctionDef(
        *cx.header(n, name),
        bool(public.children),
        build_type_params(cx, generics),
        result_type,
        (),
        Clause(cx.span(n), parameters, None, Block(body.span, (body,))),
        True,
        None,
        doc_comment(cx, n),
        decorated.durable,
        decorated.stored,
        decorated.indexes,
    )


@rule("python_type")
def _python_type(cx: TreeBuilder, n: Node) -> SumDef | StructDef:
    """Build an opaque type, or the struct that holds the encoding of a `:data` value."""
    decorators, code, public, _, name, generics = n.children
    python, doc = _python_code(cx, code), doc_comment(cx, n)
    header = *cx.header(n, name), bool(public.children)
    params, traits = build_type_params(cx, generics), ("Display", "Debug", "Eq", "Hash")
    if "data" not in python.options:
        if decorators.children:
            cx.problem(decorators, "a `@python` type without `:data` takes no other decorator")
        return SumDef(*header, params, (), traits, doc, python)
    # The field is stored under the name of its format, so no build decodes another codec's bytes.
    before = python.span._replace(end=python.span.start)
    format_ = StoredName(before, f"data:{python.codec or python.text.strip()}")
    field = StructField(python.span, "bytes", TypeName(python.span, ("Bytes",), ()), None, format_)
    stored = build_stored_name(cx, decorators, "a struct")
    return StructDef(*header, params, (field,), (), (*traits, "Ord"), doc, stored, python, True)


def _result_type(cx: TreeBuilder, n: Node) -> TypeExpr | None:
    return cx.walk(n.children[0].children[1]) if n.children else None


# ------------------------------------------------------------ types


def _deriving(cx: TreeBuilder, n: Node) -> tuple[str, ...] | None:
    if not n.children:
        return None
    clause = n.children[0]
    word = cx.word(clause.start)
    if word != "deriving":
        # The layout pass marks misspellings as DERIVING too, so that they are reported here.
        help_ = "did you mean `deriving`?"
        cx.problem_at(clause.start, f"expected `deriving`, found `{word}`", help=help_)
    return tuple(cx.word(index) for index in cx.optional_words(clause.children[2]))


@rule("struct_def")
def _struct_def(cx: TreeBuilder, n: Node) -> StructDef:
    decorators, public, _, name, generics, _, members, _, deriving = n.children
    fields: list[StructField] = []
    options: list[SchemaOption] = []
    for line in members.children:
        if line.expr.name == "member":
            _member(cx, line, fields, options)
    classes = [node for node in decorators.children if node.expr.name == "python_code"]
    return StructDef(
        *cx.header(n, name),
        bool(public.children),
        build_type_params(cx, generics),
        tuple(fields),
        tuple(options),
        _deriving(cx, deriving),
        doc_comment(cx, n),
        build_stored_name(cx, decorators, "a struct"),
        _python_code(cx, classes[0]) if classes else None,
    )


def _member(
    cx: TreeBuilder, n: Node, fields: list[StructField], options: list[SchemaOption]
) -> None:
    decorators, name, optional_rest, optional_default = n.children
    word = cx.word(name.start)
    rest = optional_rest.children[0] if optional_rest.children else None
    has_value = rest is not None and rest.expr.name == "schema_args"
    default = optional_default.children[0] if optional_default.children else None
    if default is not None and (rest is None or has_value):
        cx.problem_at(
            default.start,
            "a default value must follow the type of a field",
            help="a field with a default is written `name :: Type = value`",
        )
    elif word in _SCHEMA_VALUES and (rest is None or has_value):
        description, kinds = _SCHEMA_VALUES[word]
        if not has_value or cx.kinds[name.end] not in kinds:
            cx.problem_at(
                name.start,
                f"expected {description} after `{word}`",
                help=f"`{word}` is a schema option; for a field, write `{word} :: Type`",
            )
            return
        if decorators.children:
            cx.problem(decorators, f"the schema option `{word}` cannot have a decorator")
        _schema_option(cx, n, word, options)
    elif has_value:
        cx.problem_at(
            name.end,
            f"expected `::` after the field name `{word}`",
            help=f"a field is written `{word} :: Type`",
        )
    else:
        annotation = cx.walk(rest) if rest is not None else None
        value = cx.walk(default.children[1]) if default is not None else None
        stored = build_stored_name(cx, decorators, "a field")
        fields.append(StructField(span_after(cx, decorators, n), word, annotation, value, stored))


def _schema_option(cx: TreeBuilder, n: Node, word: str, options: list[SchemaOption]) -> None:
    index = n.children[1].end
    kind = cx.kinds[index]
    target = n.children[2].children[0].children[1]
    name: str | None = None
    if word in _RELATIONS:
        if not target.children:
            cx.problem_at(
                index,
                f"expected the related type after `{word} {cx.word(index)}`",
                help=f"`{word} {cx.word(index)}, Type`",
            )
            return
        name = cx.word(target.start + 1)
    elif target.children:
        cx.problem(target, f"`{word}` takes one value")
    elif any(option.word == word for option in options):
        cx.problem(n, f"`{word}` is set twice in a struct", help="remove one of the lines")
    value: str | bool
    if kind == _STR:
        value = literals.unescape(literals.strip_quotes(cx.word(index))[0])
    elif kind == _ATOM:
        value = cx.word(index)[1:]
    else:
        value = kind == _TRUE
    options.append(SchemaOption(cx.span(n), word, value, name))


@rule("sum_def")
def _sum_def(cx: TreeBuilder, n: Node) -> SumDef:
    decorators, public, _, name, generics, _, variants, _, deriving = n.children
    return SumDef(
        *cx.header(n, name),
        bool(public.children),
        build_type_params(cx, generics),
        tuple(_variant(cx, v) for v in variants.children if v.expr.name == "variant"),
        _deriving(cx, deriving),
        doc_comment(cx, n),
        stored=build_stored_name(cx, decorators, "a sum type"),
    )


def _variant(cx: TreeBuilder, n: Node) -> Variant:
    decorators, name, end = n.children
    fields = []
    if end.children and end.children[0].children[1].children:
        listed = end.children[0].children[1].children[0]
        for f in [listed.children[0], *(m.children[1] for m in listed.children[1].children)]:
            label, type_ = f.children
            fields.append((cx.word(label.start) if label.children else None, cx.walk(type_)))
    return Variant(
        span_after(cx, decorators, n),
        cx.word(name.start),
        cx.token_span(name.start),
        tuple(fields),
        build_stored_name(cx, decorators, "a variant"),
    )


@rule("alias")
def _alias(cx: TreeBuilder, n: Node) -> AliasDef:
    public, _, name, generics, _, target = n.children
    return AliasDef(
        *cx.header(n, name),
        bool(public.children),
        build_type_params(cx, generics),
        cx.walk(target),
        doc_comment(cx, n),
    )


# ------------------------------------------------------------ interfaces


@rule("interface")
def _interface(cx: TreeBuilder, n: Node) -> InterfaceDef:
    public, _, name, generics, _, lines, _ = n.children
    open_type_params(cx, n, generics)
    methods = [_signature(cx, s) for s in lines.children if s.expr.name == "signature"]
    associated = [s.start + 1 for s in lines.children if s.expr.name == "associated"]
    return InterfaceDef(
        *cx.header(n, name),
        bool(public.children),
        build_type_params(cx, generics),
        tuple(cx.word(index) for index in associated),
        tuple(methods),
        doc_comment(cx, n),
    )


def _signature(cx: TreeBuilder, n: Node) -> MethodSignature:
    _, name, generics, params, result, where, body = n.children
    open_type_params(cx, n, generics)
    return MethodSignature(
        *cx.header(n, name),
        build_plain_params(cx, params, "an interface method"),
        _result_type(cx, result),
        cx.optional(body),
        build_type_params(cx, generics),
        build_bounds(cx, where),
    )


@rule("impl")
def _impl(cx: TreeBuilder, n: Node) -> ImplDef:
    _, trait, args, _, target, target_args, where, _, lines, _ = n.children
    if target_args.children:
        cx.problem(
            target_args,
            "the target type of an `impl` cannot have type arguments",
            help=f"write `for {cx.word(target.start)}`",
        )
    associated = []
    methods = []
    for line in lines.children:
        if line.expr.name == "fn_def":
            reject_decorators(cx, line.children[0], "a method")
            methods.append(_fn_def(cx, line))
        elif line.expr.name == "associated_type":
            _, name, _, type_ = line.children
            associated.append((cx.word(name.start), cx.walk(type_)))
    return ImplDef(
        cx.span(n),
        cx.path(trait),
        build_type_args(cx, args),
        cx.path(target),
        build_type_args(cx, target_args),
        build_bounds(cx, where),
        tuple(associated),
        tuple(methods),
    )


@rule("module")
def _module(cx: TreeBuilder, n: Node) -> ModuleDef:
    public, _, path, body = n.children
    parts = cx.path(path)
    name = ".".join(parts)
    # The name must be one that a file could have. A part is empty only after a syntax error.
    if all(parts) and not all(part[0].isupper() and "_" not in part for part in parts):
        message = f"`{name}` cannot name a module: use words with capital letters, and no `_`"
        cx.problem(path, message, help=f"write `{'.'.join(map(pascal_case, parts))}`")
    return ModuleDef(
        cx.span(n),
        name if all(parts) else "",
        cx.span(path),
        bool(public.children),
        build_do_block(cx, body),
        doc_comment(cx, n),
    )
