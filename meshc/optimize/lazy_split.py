"""Lazy string splitting.

If a loop is the only consumer of a string's lines, words or other parts, they are produced lazily,
so that the parts of a large file are never all in memory:

    for line in text.split('\\n'):               for line in each_split(text, '\\n'):

A short string is still split eagerly (`meshrt.std.string_lazy_split`). A separator without a
newline is assumed to split a single line, where the extra call would cost too much.
"""

import ast
from collections import Counter

from meshc.lower.core import ModuleContext, Statements
from meshc.lower.pyast.facts import Method
from meshc.lower.pyast.liveness import live_before
from meshc.lower.pyast.rewriting import as_assignment, is_name, replace
from meshc.lower.pyast.walking import walk

_LAZY = {"split_at_whitespace": "each_word", "split_at_lines": "each_line"}


def make_splits_lazy(module: ModuleContext, body: Statements) -> None:
    """Rewrite the loops of a module to split strings lazily.

    This pass runs late, because other passes recognize only the eager calls.
    """
    for function in body:
        if not isinstance(function, ast.FunctionDef):
            continue
        nodes = walk(function)
        if not any(map(_is_eager_split, nodes)):
            continue
        mentions = Counter(node.id for node in nodes if isinstance(node, ast.Name))
        once = {name for name, count in mentions.items() if count == 2} - module.names.used
        for node in nodes:
            if isinstance(node, ast.For | ast.comprehension):
                node.iter = _lazy(module, node.iter) or node.iter
            elif isinstance(node, ast.Call) and is_name(node.func, "frequencies_of"):
                node.args = [_lazy(module, node.args[0]) or node.args[0]]
            if isinstance(node, ast.FunctionDef | ast.If | ast.For | ast.While):
                for block in (node.body, getattr(node, "orelse", [])):
                    _in_variables(module, block, once)


def _in_variables(module: ModuleContext, block: Statements, once: set[str]) -> None:
    """Rewrite splits stored in a variable that only one loop in the same block uses."""
    iterated = {name for statement in block if (name := _source(statement)) in once}
    if iterated:
        # A variable that is live on entry is read before it is assigned, so perhaps more than once.
        iterated -= live_before(block)
    for at, statement in enumerate(block):
        pair = as_assignment(statement)
        if pair is not None and pair[0] in iterated:
            block[at] = replace(statement, value=_lazy(module, pair[1]) or pair[1])


def _source(statement: ast.stmt) -> str | None:
    """Return the variable that a statement iterates over exactly once, or None."""
    value = statement.iter if isinstance(statement, ast.For) else getattr(statement, "value", None)
    is_loop = isinstance(statement, ast.For)
    while True:
        match value:
            case ast.Name(name):
                return name if is_loop else None
            case ast.ListComp(generators=[first, *_]) | ast.DictComp(generators=[first, *_]):
                value, is_loop = first.iter, True
            case ast.Call(ast.Name("enumerate"), [value]):
                pass
            case ast.Call(ast.Name(name), [value]):
                is_loop = name == "frequencies_of"
            case ast.Call(Method(), [value]):
                is_loop = False
            case _:
                return None


def _is_eager_split(node: ast.AST) -> bool:
    """Return whether a node is a call that eagerly splits a potentially long string."""
    match node:
        case ast.Call(Method(text, "split"), [ast.Constant(str(separator))]) | ast.Call(
            ast.Name("split_at"), [text, ast.Constant(str(separator))]
        ):
            return "\n" in separator and not isinstance(text, ast.Constant)
        case ast.Call(ast.Name(name), [text]):
            return name in _LAZY and not isinstance(text, ast.Constant)
    return False


def _lazy(module: ModuleContext, items: ast.expr) -> ast.expr | None:
    """Return the lazy equivalent of a list produced by splitting a string, or None."""
    py = module.python

    def call(name: str, args: list[ast.expr]) -> ast.expr:
        before = py.move_to(items)
        lazy_call = py.call(module.runtime("meshrt.std.string_lazy_split", name), args)
        py.back(before)
        return lazy_call

    match items:
        case ast.Call(ast.Name("enumerate"), [inner]) if lazy := _lazy(module, inner):
            return replace(items, args=[lazy])
        case ast.Call(ast.Name("without_head"), [inner]) if lazy := _lazy(module, inner):
            return call("each_but_first", [lazy])
        case ast.Subscript(inner, ast.Slice(ast.Constant(int()) as count, None, None)) if (
            lazy := _lazy(module, inner)
        ):
            return call("each_after", [lazy, count])
        case ast.Call(Method(text), [separator]) | ast.Call(_, [text, separator]) if (
            _is_eager_split(items)
        ):
            return call("each_split", [text, separator])
        case ast.Call(ast.Name(name), [text]) if _is_eager_split(items):
            return call(_LAZY[name], [text])
    return None
