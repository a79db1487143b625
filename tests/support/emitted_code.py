"""Compilation of one Mesh source to a Python AST."""

import ast
from collections.abc import Collection

from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer


def emitted_module(text: str, disabled: Collection[str] = ()) -> ast.Module:
    source = Source("test.mpl", text)
    module, problems = parse(source)
    assert problems == [], problems
    typed, findings = infer(ModuleScope("Main", source, module, entry=True), {})
    assert [f for f in findings if f.severity == "error"] == [], findings
    return generate(typed, analyse([typed]), disabled)
