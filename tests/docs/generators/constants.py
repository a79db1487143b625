"""Constants with their docstrings, which Python does not keep at run time."""

import ast
import re
from collections.abc import Iterator
from dataclasses import dataclass
from importlib import import_module
from inspect import cleandoc
from itertools import pairwise
from pathlib import Path

ROOT = Path(__file__).parents[3]


@dataclass(frozen=True)
class Constant:
    """An assignment in the body of a module or a class, and the paragraphs of its docstring."""

    module: str
    name: str
    expression: ast.expr
    paragraphs: list[str]

    def value(self) -> object:
        """Return the value of the assigned expression."""
        code = compile(ast.Expression(self.expression), self.module, "eval")
        # Some modules need an extra, so import one only if the expression has names.
        return eval(code, vars(import_module(self.module)) if code.co_names else {})


def constants(path: Path) -> Iterator[Constant]:
    """Yield the constants of a source file in order. One without a docstring has no paragraphs."""
    module = ".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")
    tree = ast.parse(path.read_text(encoding="utf-8"))
    for scope in (tree, *(each for each in tree.body if isinstance(each, ast.ClassDef))):
        for statement, following in pairwise([*scope.body, None]):
            match statement:
                case (
                    ast.Assign(targets=[ast.Name(name)], value=value)
                    | ast.AnnAssign(target=ast.Name(name), value=ast.expr() as value)
                ):
                    yield Constant(module, name, value, _paragraphs(following))


def _paragraphs(statement: ast.stmt | None) -> list[str]:
    match statement:
        case ast.Expr(ast.Constant(str(text))):
            return [" ".join(part.split()) for part in cleandoc(text).split("\n\n")]
    return []


@dataclass(frozen=True)
class Group:
    """The constants after a comment `# Group: TITLE`, whose further lines are the introduction."""

    title: str
    introduction: str
    constants: list[Constant]

    def heading(self) -> str:
        """Return the start of the group's section, in Markdown."""
        return f"## {self.title}\n\n" + (self.introduction and f"{self.introduction}\n\n")


def groups(path: Path) -> list[Group]:
    """Return the groups of a source file in order."""
    source = path.read_text(encoding="utf-8")
    by_line = {}
    for found in re.finditer(r"^# Group: (.+)\n((?:# .+\n)*)", source, re.MULTILINE):
        introduction = "\n".join(line.removeprefix("# ") for line in found[2].splitlines())
        by_line[source.count("\n", 0, found.start())] = Group(found[1], introduction, [])
    for constant in constants(path):
        if earlier := [line for line in by_line if line < constant.expression.lineno]:
            by_line[earlier[-1]].constants.append(constant)
    return list(by_line.values())
