"""Restarts of a compiled program with another build, on a store with a view."""

import os
from pathlib import Path

import pytest

from tests.store.stores import Store
from tests.support.forking import meshc

pytestmark = pytest.mark.slow

FIRST = """\
struct Balance do
  cents :: Int
end deriving(Row)

struct Ledger do
  entries :: List<Int>
end

@entity service Account do
  fn init(_id :: Int) = [0]

  call Open(count :: Int) :: Int do |_entries|
    ((0..count).to_list(), 0)
  end

  fn view(entries :: List<Int>) = Balance { cents: entries.length() }
end

# A query in a handler does not wait for a fill.
@entity service Report do
  fn init(_id :: Int) = 0

  call Sum() :: String ! String do |state|
    let rows = Pool.query(Entity.database(), "SELECT sum(cents) AS n FROM balance", [])
    (state, rows.map(fn rows -> rows.head().get("n") end))
  end
end

fn main() do
  if Env.args() == ["open"] do
    Account.open(1, 10)
    Account.open(2, 20000)
  end
  while not Env.args().contains("open") and Report.sum(0).unwrap() != Env.args()[0] do
    Timer.sleep(10)
  end
end
"""

INIT = "  fn init(_id :: Int) = [0]\n"
UNUSED_UPGRADE = {INIT: f"{INIT}  fn upgrade(new :: Ledger) = new.entries\n"}
OTHER_CODE = {"entries.length()": "2 * entries.length()"}
OTHER_STATE = {
    INIT: "  fn init(_id :: Int) = Ledger { entries: [] }\n"
    "  fn upgrade(entries :: List<Int>) = Ledger { entries: entries.drop(1) }\n",
    "((0..count).to_list(), 0)": "(Ledger { entries: [count] }, 0)",
    "view(entries :: List<Int>)": "view(ledger :: Ledger)",
    "cents: entries": "cents: ledger.entries",
}


class Program:
    """A program whose runs query the view, and fail if a query does."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.store = Store(folder / "store.db")
        self.run({}, "open")

    def run(self, edits: dict[str, str], argument: str) -> None:
        """Run a build until the sum of the view equals `argument`."""
        source = FIRST
        for old, new in edits.items():
            assert old in source
            source = source.replace(old, new)
        (self.folder / "main.mpl").write_text(source)
        environment = os.environ | {"MESH_STORE": self.store.setting}
        result = meshc(["run", "main.mpl", "--", argument], self.folder, environment)
        assert result.returncode == 0 and "panic" not in result.stderr, result.stderr

    def marks(self) -> object:
        return self.store.sql("SELECT view_id FROM _mesh_store_states WHERE view_id <> 0")


def test_unused_upgrade_causes_no_fill(tmp_path: Path) -> None:
    program = Program(tmp_path)
    marks = program.marks()
    program.run(UNUSED_UPGRADE, "20010")
    assert (
        program.marks() == marks and len(program.store.sql("SELECT 1 FROM _mesh_store_views")) == 1
    )


def test_fill_with_other_code_writes_no_page(tmp_path: Path) -> None:
    program = Program(tmp_path)
    assert program.store.sql("SELECT count(*) > 10 FROM _mesh_store_journal") == [(1,)]
    for event in "INSERT", "UPDATE", "DELETE":
        program.store.sql(f"""
            CREATE TRIGGER no_{event} BEFORE {event} ON _mesh_store_journal
            BEGIN SELECT raise(ABORT, 'a page was written'); END""")
    program.run(OTHER_CODE, "40020")


def test_new_state_type_and_its_rollback_fail_no_query(tmp_path: Path) -> None:
    program = Program(tmp_path)
    program.run(OTHER_STATE, "20008")
    program.run({INIT: f"{INIT}  fn upgrade(new :: Ledger) = 0 :: new.entries\n"}, "20010")
