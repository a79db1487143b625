"""Type shapes: digests of a type's fields that detect incompatible definitions across builds."""

import ast

from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer


def shapes(text: str) -> dict[str, str]:
    """Return the shape of each struct and variant in a program, by name."""
    source = Source("test.mpl", text)
    module, problems = parse(source)
    assert problems == []
    typed, findings = infer(ModuleScope("Main", source, module, entry=True), {})
    assert findings == []
    found = {}
    for node in ast.walk(generate(typed, analyse([typed]))):
        if isinstance(node, ast.ClassDef):
            facts = {
                statement.targets[0].id: statement.value.value
                for statement in node.body
                if isinstance(statement, ast.Assign)
                and isinstance(statement.targets[0], ast.Name)
                and isinstance(statement.value, ast.Constant)
            }
            found[facts["mesh_name"]] = facts.get("mesh_shape", "")
    return found


def struct(fields: str, more: str = "") -> str:
    return shapes(f"struct It{more} do\n{fields}\nend\nstruct Other do\n  x :: Int\nend\n")["It"]


def test_shape_ignores_field_order() -> None:
    assert struct("a :: Int\nb :: String") == struct("b :: String\na :: Int") != ""


def test_shape_depends_on_field_names_and_types() -> None:
    kinds = (
        "a :: Int",
        "a :: Float",
        "a :: DateTime",
        "b :: Int",
        "a :: Int\nb :: Int",
        "a :: List<Int>",
        "a :: List<Other>",
        "a :: Other",
        "a :: (Int, Int)",
        "a :: Int!String",
    )
    assert len({struct(kind) for kind in kinds}) == len(kinds)


def test_shape_identifies_type_parameters_by_position() -> None:
    first = struct("a :: A\nb :: B", "<A, B>")
    assert first == struct("a :: X\nb :: Y", "<X, Y>")
    assert first != struct("a :: B\nb :: A", "<A, B>")


def test_shape_expands_type_aliases() -> None:
    aliased = shapes("type Cents = Int\nstruct It do\n  a :: Cents\nend\n")["It"]
    assert aliased == struct("a :: Int")


def test_each_variant_has_an_independent_shape() -> None:
    old = shapes("type Shape do\n  Dot\n  Circle(Int)\n  Box(Int, Int)\nend\n")
    new = shapes("type Shape do\n  Circle(Int)\n  Line(Int)\n  Box(Int, Float)\n  Dot\nend\n")
    assert old["Dot"] == new["Dot"] == ""
    assert old["Circle"] == new["Circle"] != ""
    assert old["Box"] != new["Box"]
