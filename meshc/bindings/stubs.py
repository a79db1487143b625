"""Type stubs (`.pyi`), derived from the wrapper modules by removing the function bodies."""

import ast
import os
from collections.abc import Iterator, Mapping
from copy import deepcopy


def stub_files(sources: Mapping[str, ast.Module]) -> dict[str, str]:
    """Return the source of each stub, keyed by its path relative to the package's parent."""
    files = {}
    for name, source in sources.items():
        path = name.replace(".", os.sep)
        is_package = any(other.startswith(f"{name}.") for other in sources)
        files[os.path.join(path, "__init__.pyi") if is_package else f"{path}.pyi"] = stub(source)
    return files


def stub(source: ast.Module) -> str:
    """Return the stub source for one wrapper module."""
    imports = [node for node in source.body if isinstance(node, ast.ImportFrom)]
    # A field can hide a built-in decorator.
    aliases = {
        a.name: a.asname for node in imports if node.module == "builtins" for a in node.names
    }
    getter = aliases.get("property") or "property"
    body = [declaration for node in source.body for declaration in _stub_statements(node, getter)]
    classes = _BoundClasses()
    body = [classes.visit(deepcopy(declaration)) for declaration in body]
    used = {
        node.id
        for declaration in body
        for node in ast.walk(declaration)
        if isinstance(node, ast.Name)
    }
    head = [
        node
        for node in imports
        # `import A as A` marks a re-export.
        if any((a.asname or a.name) in used or a.asname == a.name for a in node.names)
    ]
    return ast.unparse(ast.Module([*head, *classes.imports.values(), *body], [])) + "\n"


class _BoundClasses(ast.NodeTransformer):
    """A transformer that replaces each `declared_hint` with an imported name."""

    def __init__(self) -> None:
        self.imports: dict[str, ast.stmt] = {}

    def visit_Call(self, node: ast.Call) -> ast.expr:
        dotted = ast.literal_eval(node.args[0])
        module, _, name = dotted.rpartition(".")
        alias = "_" + dotted.replace(".", "_")
        self.imports[alias] = ast.ImportFrom(module or "builtins", [ast.alias(name, alias)], 0)
        return ast.Name(alias)


def _stub_statements(node: ast.stmt, getter: str) -> Iterator[ast.stmt]:
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
        yield _signature(node)
    elif isinstance(node, ast.ClassDef):
        members = [declaration for member in node.body for declaration in _member(member, getter)]
        doc = node.body[:1] if ast.get_docstring(node) is not None else []
        yield ast.ClassDef(node.name, node.bases, node.keywords, [*doc, *members] or _NOTHING, [])
    elif isinstance(node, ast.Assign) and isinstance(node.value, ast.BinOp | ast.Name | ast.List):
        # The union alias of a sum type, or `__all__`.
        yield node
    elif isinstance(node, ast.AnnAssign):
        # A bound struct is an alias of its class.
        yield ast.Assign([node.target], node.annotation, lineno=0)


def _member(node: ast.stmt, getter: str) -> Iterator[ast.stmt]:
    if isinstance(node, ast.AnnAssign):
        # Fields are immutable, so declare them as read-only properties.
        assert isinstance(node.target, ast.Name)
        yield from ast.parse(
            f"@{getter}\ndef {node.target.id}(self) -> {ast.unparse(node.annotation)}: ..."
        ).body
    elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
        yield _signature(node)
    elif isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__match_args__":
        yield node


def _signature(node: ast.FunctionDef | ast.AsyncFunctionDef) -> ast.stmt:
    doc = [node.body[0]] if ast.get_docstring(node) is not None else []
    signature: ast.stmt = type(node)(
        node.name, node.args, [*doc, *_NOTHING], node.decorator_list, node.returns, lineno=0
    )
    return signature


_NOTHING: list[ast.stmt] = [ast.Expr(ast.Constant(...))]
