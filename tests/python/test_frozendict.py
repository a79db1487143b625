"""A `frozendict` converts like a `dict`."""

from dataclasses import make_dataclass
from http import HTTPMethod
from pathlib import Path

import pytest

from meshc.tools.python_signatures.inspector_client import run_query
from meshrt.python.conversion.class_fields import creator_of, fields_of_class, other_data_of
from meshrt.python.conversion.snapshots import Snapshot, has_changed
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc

PEOPLE = """
from dataclasses import dataclass
from typing import TypedDict

class Row(TypedDict):
    name: str
@dataclass
class Team:
    ages: frozendict[str, int]

def ann() -> frozendict[str, object]:
    return frozendict(age=3, name="ann")
def misspelt() -> frozendict[str, object]:
    return frozendict(name="ann", agge=3)
def ages() -> frozendict[str, int]:
    return frozendict(ann=3)
def row() -> frozendict[str, str]:
    return frozendict(name="ann")
def total(ages: frozendict[str, int]) -> int:
    return sum(ages.values())
def kind(team: Team) -> str:
    return type(team.ages).__name__
def unstarted():
    return frozendict(work=(n for n in "ab"))
"""
MAIN = """
struct User do
  name :: String
  age :: Int = 0
end
@python("people.Row") struct Row do
  name :: String
end
@python("people.Team") struct Team do
  ages :: Map<String, Int>
end

@python("people.ann") fn document() -> Json
@python("people.ann") fn user() -> User
@python("people.misspelt") fn misspelt() -> User ! String
@python("people.ages") fn ages() -> Map<String, Int>
@python("people.row") fn row() -> Row
@python("people.ann") fn long_row() -> Row ! String
@python("people.total") fn total(ages :: Map<String, Int>) -> Int
@python("people.kind") fn kind(team :: Team) -> String
@python("people.unstarted") fn unstarted() -> () ! String

fn main() do
  let team = Team { ages: ages() }
  println("${document()} ${user().age} ${row().name} ${total(ages())} ${kind(team)}")
  println("${misspelt()}")
  println("${long_row()}")
  println("${unstarted()}")
end
"""


@pytest.mark.slow
def test_frozendict_converts_and_passes_the_check(tmp_path: Path) -> None:
    write_files(tmp_path, {"people.py": PEOPLE, "main.mpl": MAIN})
    assert meshc("check", "--python", ".", cwd=tmp_path).stderr == ""
    values, misspelt, long_row, unstarted = meshc("run", ".", cwd=tmp_path).stdout.splitlines()
    assert values == '{"age":3,"name":"ann"} 3 ann 3 frozendict'
    assert "the unknown key 'agge'" in misspelt
    assert "would lose the field `age`" in long_row
    assert "frozendict of generator" in unstarted


@pytest.mark.slow
def test_frozendict_is_declared_as_a_map_and_is_no_list(tmp_path: Path) -> None:
    main = '@python("people.ages") fn ages() -> List<String>\nfn main() = println("${ages()}")\n'
    write_files(tmp_path, {"people.py": PEOPLE, "main.mpl": main})
    assert "fn ages() -> Map<String, Int>" in run_query("people.ages", str(tmp_path))
    assert "E0090" in meshc("check", "--python", ".", cwd=tmp_path).stderr


@pytest.mark.parametrize(
    ("hint", "item"), [(frozendict, "GET"), (frozendict[str, HTTPMethod], HTTPMethod.GET)]
)
def test_field_gets_the_frozendict_that_it_declares(hint, item) -> None:
    cls = make_dataclass("Routes", [("methods", hint)])
    methods = creator_of(cls, fields_of_class(cls))({"methods": {"/": "GET"}}).methods
    assert (type(methods), type(methods["/"])) == (frozendict, type(item))


def test_change_inside_a_frozendict_is_detected() -> None:
    value = frozendict(tags=[])
    snapshot = Snapshot(value)
    value["tags"].append("new")
    assert has_changed([snapshot])


def test_frozendict_outside_the_fields_counts_as_data() -> None:
    cart = make_dataclass("Cart", [])()
    cart.prices = frozendict(tea=3)
    assert other_data_of(cart) == {"prices": {"tea": 3}}
