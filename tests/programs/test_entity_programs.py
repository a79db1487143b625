"""End-to-end tests of entities that need the test clock, or several builds."""

import os
from pathlib import Path

import pytest

from tests.support import forking

SEATS = """\
@entity service Seat do
  fn init(_number :: Int) = ""

  call Hold(customer :: String) :: Bool do |holder|
    if holder == "" do
      Seat.expire(Service.key(), after: 600000, timer: "hold")
      (customer, true)
    else
      (holder, false)
    end
  end

  cast Paid() do |holder|
    Service.cancel("hold")
    holder
  end

  cast Expire() do |_holder|
    ""
  end
end
"""

SEAT_TESTS = """\
from Seats import Seat

test("a hold expires unless the seat is paid") do
  assert_eq([Seat.hold(1, "ann"), Seat.hold(1, "bob"), Seat.hold(2, "eve")], [true, false, true])
  Seat.paid(2)
  Entity.advance(600000)
  assert_eq([Seat.hold(1, "bob"), Seat.hold(2, "bob")], [true, false])
end
"""

OLD_BUILD = """\
@entity service Counter do
  fn init(_name :: String) = 0
  cast Add(n :: Int) do |count| count + n end
end

fn main() = Counter.add("a", 9223372036854775807)
"""

NEW_BUILD = """\
@entity("Main.Counter") service Tally do
  fn init(_name :: String) -> List<Int> = []
  fn upgrade(old :: Int) = [old, old + 1]
  call Items() :: List<Int> do |items| (items, items) end
end

fn main() = println("${Tally.items("a")} ${Tally.items("b")}")
"""


def run(directory: Path, command: str, files: dict[str, str]) -> str:
    for name, text in files.items():
        (directory / name).write_text(text)
    environment = {**os.environ, "XDG_CACHE_HOME": str(directory / ".cache")}
    done = forking.meshc([command, "."], directory, environment, late_preemption=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_named_timer_fires_unless_it_is_cancelled(tmp_path: Path) -> None:
    files = {"main.mpl": "fn main() = ()", "seats.mpl": SEATS, "seats.test.mpl": SEAT_TESTS}
    assert "1 passed" in run(tmp_path, "test", files)


@pytest.mark.slow
def test_renamed_entity_upgrades_the_state_of_an_earlier_build(tmp_path: Path) -> None:
    run(tmp_path, "run", {"main.mpl": OLD_BUILD})
    printed = run(tmp_path, "run", {"main.mpl": NEW_BUILD})
    assert printed == "[9223372036854775807, -9223372036854775808] []\n"


@pytest.mark.slow
def test_state_of_a_changed_struct_is_refused_with_the_remedy(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def build(fields: str, values: str) -> dict[str, str]:
        return {
            "main.mpl": f"struct S do\n{fields}\nend\n@entity service A do\n"
            f"fn init() = S {{ {values} }}\ncast Put() do |s| %{{s | a: s.a + 1}} end\nend\n"
            'fn main() = println("${Service.attempt(A.put)}")'
        }

    assert run(tmp_path, "run", build("a :: Int", "a: 1")) == "Ok(())\n"
    monkeypatch.setenv("MESH_SCHEMA_CHECK", "warn")
    printed = run(tmp_path, "run", build("a :: Int\nb :: Int", "a: 1, b: 2"))
    assert printed.startswith("Err(Refused(") and "give the new fields default values" in printed


def test_program_loads_entities_that_main_never_uses(tmp_path: Path) -> None:
    loaded = "__import__('sys').modules['mesh.seats'].Seat.name"
    main = f'@python("{loaded}") fn name() -> String\nfn main() = println(name())'
    assert run(tmp_path, "run", {"main.mpl": main, "seats.mpl": SEATS}) == "Seats.Seat\n"


@pytest.mark.slow
def test_id_is_recognized_after_a_field_was_added_to_an_argument(tmp_path: Path) -> None:
    def build(field: str) -> dict[str, str]:
        return {
            "main.mpl": f"struct Item do\ncount :: Int\n{field}\nend\n@entity service A do\n"
            "fn init() = 0\ncall Add(item :: Item) :: Int do |n| (n + item.count, n) end\nend\n"
            'fn main() = println("${A.add(Item { count: 1 }, id: "order")}")'
        }

    assert run(tmp_path, "run", build("")) == "0\n"
    assert run(tmp_path, "run", build('note :: String = ""')) == "0\n"


def test_failed_stored_cast_fails_the_test_that_waits_for_it(tmp_path: Path) -> None:
    (tmp_path / "main.mpl").write_text("fn main() = ()")
    (tmp_path / "a.test.mpl").write_text(
        "@entity service A do\nfn init() = 0\ncast Go() do |n| 1 / n end\nend\n"
        'test("go") do\nA.go(after: 5)\nEntity.advance(5)\nend\n'
    )
    done = forking.meshc(["test", "."], tmp_path, dict(os.environ))
    assert done.returncode == 1
    assert "a.test.mpl:7: panic: a stored cast or timer failed: division by zero" in done.stdout
