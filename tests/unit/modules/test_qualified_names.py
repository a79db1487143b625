"""Import aliases, and the definitions that a module name can qualify."""

import os
from collections.abc import Callable
from pathlib import Path

import pytest

from meshc.diagnostics.diagnostic import Diagnostic
from tests.support import forking

USER = """
@ db/user.mpl
pub type State do
  Open(Int)
  Closed
end deriving(Json, Eq)
pub struct Row do
  id :: Int
end deriving(Json)
pub interface Named do
  fn label(self) -> String
end
impl Named for Row do
  fn label(self) -> String = "row"
end
pub fn row() = Row { id: 1 }
pub fn name() = "db"
@ api/user.mpl
pub fn name() = "api"
"""


def test_alias_qualifies_functions_types_variants_and_interfaces(
    result_of: Callable[[str], object],
) -> None:
    main = """
@ main.mpl
import Api.User
import Db.User as Db
fn size(state :: Db.State) = case state do
  Db.State.Open(n) -> n
  Db.Closed -> 0
end
fn labelled<T>(value :: T) where T: Db.Named = Db.Named.label(value)
pub fn result() do
  let sizes = List.map([Db.Open(2), Db.State.Open(3), Db.Closed, 4 |> Db.State.Open], size)
  let decoded = Db.Row.from_json("{\\"id\\": 7}").unwrap().id
  "${User.name()} ${Db.name()} ${sizes} ${decoded} ${labelled(Db.row())}"
end
"""
    assert result_of(main + USER) == "api db [2, 3, 0, 4] 7 row"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("import Db.User as Db\nfn f() = User.name()", "undefined variable: User"),
        ("import Db.User as db", "`db` cannot name a module"),
        ("import Db.User like Db", "unexpected `like` after an import"),
        ("import Db.User as", "expected a module name after `as`"),
        ("from Db.User import name as other", "an imported name cannot be renamed"),
        ("import List as L\nfn f() = L.length([])", "module `List` cannot be renamed"),
        ("import Nowhere as N\nfn f(x :: N.T) = N.f()", "module `Nowhere` not found"),
    ],
)
def test_misused_alias_is_reported(
    errors_of: Callable[[str], list[Diagnostic]], text: str, message: str
) -> None:
    assert message in errors_of(f"@ main.mpl\n{text}{USER}")[0].message


@pytest.mark.slow
def test_imported_supervisors_actors_and_services_start(project: Callable[[str], Path]) -> None:
    root = project("""
@ main.mpl
import Staff as S
from Staff import Team
supervisor Top do
  child first do
    start: fn -> spawn(S.Team, "nested") end
  end
end
actor relay() do
  S.worker("switched")
end
fn remote() = Node.spawn("a@b:1", S.Team, "x")
fn count(till :: Pid<S.Till>) = till |> S.Till.total()
fn main() do
  let teams = [spawn(Team, "listed"), spawn_link(S.Team, "qualified"), spawn(Top)]
  println("${List.map(teams, Supervisor.count)} ${count(S.Till.start(5))}")
  send(spawn(relay), 1)
  send(spawn(S.worker, "spawned"), 2)
end
@ staff.mpl
actor worker(name :: String) do
  receive do
    n -> println("${name} ${n + 0}")
  end
end
pub supervisor Team(name :: String) do
  child one do
    start: fn -> spawn(worker, name) end
  end
end
service Till do
  fn init(n :: Int) = n
  call Total() :: Int do |n|
    (n, n)
  end
end
""")
    finished = forking.meshc(["run", "."], root, os.environ)
    assert (finished.stdout, finished.stderr) == ("[1, 1, 1] 5\nswitched 1\nspawned 2\n", "")
