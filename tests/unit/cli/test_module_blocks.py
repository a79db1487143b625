"""Module blocks in the commands, the caches and the Python package of a project."""

import re
import sys
from pathlib import Path

import pytest

import meshc.importer as importer
from meshc.build import parallel
from tests.support import forking
from tests.support.builds import inputs_of, verified_build
from tests.support.project_files import write_files
from tests.support.python_host import python_host
from tests.unit.cli.commands import meshc, meshc_test, run_commands

pytestmark = pytest.mark.slow

BLOCK = """## The rates of one country.
pub module TaxRate do
  pub fn of(is_food :: Bool) -> Int do
    if is_food do
      7
    else
      19
    end
  end
end
"""
MAIN = 'import TaxRate\n\nfn main() = println("${TaxRate.of(false)}")\n'


def manifest(name: str, dependency: str = "") -> str:
    table = f'[dependencies]\n{dependency} = {{ path = "../{dependency}" }}\n' if dependency else ""
    return f'[package]\nname = "{name}"\nversion = "1.0.0"\n{table}'


def test_file_of_a_project_finds_a_public_block_in_another_file(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": MAIN, "report.mpl": MAIN, "lib/shop.mpl": BLOCK})
    assert run_commands(tmp_path, "run report.mpl", "run main.mpl") == "19\n19\n"


def test_built_program_contains_the_blocks(tmp_path: Path) -> None:
    write_files(tmp_path, {"main.mpl": BLOCK + MAIN})
    assert meshc("build", ".", "-o", "out", cwd=tmp_path).returncode == 0
    command = [sys.executable, "out"]
    done = forking.run(
        command, cwd=tmp_path, capture_output=True, text=True, timeout=60, check=True
    )
    assert done.stdout == "19\n"


def test_blocks_of_a_dependency_are_qualified_if_the_project_has_their_names(
    tmp_path: Path,
) -> None:
    own = "module TaxRate do\n  pub fn of() = 0\nend\nmodule Rates do\n  pub fn of() = 1\nend\n"
    imports = "import pricing.TaxRate as Theirs\nimport TaxRate\nimport Rates\n"
    write_files(
        tmp_path,
        {
            "pricing/mesh.toml": manifest("pricing"),
            "pricing/rates.mpl": BLOCK,
            "shop/mesh.toml": manifest("shop", "pricing"),
            "shop/main.mpl": MAIN,
        },
    )
    assert run_commands(tmp_path, "run shop") == "19\n"
    main = 'fn main() = println("${Theirs.of(true)} ${TaxRate.of()} ${Rates.of()}")\n'
    write_files(tmp_path, {"shop/main.mpl": imports + own + main})
    assert run_commands(tmp_path, "run shop", "check --hints shop") == "7 0 1\n"


def test_tests_use_their_own_blocks_and_those_of_the_entry_file(tmp_path: Path) -> None:
    helper = "module Help do\n  import TaxRate\n  pub fn food() = TaxRate.of(true)\nend\n"
    test = f'import Help\n{helper}test("food") do\n  assert_eq(Help.food(), 7)\nend\n'
    write_files(tmp_path, {"main.mpl": BLOCK + MAIN, "a.test.mpl": test, "b.test.mpl": test})
    assert "Files: 2 passed" in run_commands(tmp_path, "test", "check --tests .")


def test_test_inside_a_block_is_rejected(tmp_path: Path) -> None:
    test = 'test("a") do\n  ()\nend\n'
    write_files(tmp_path, {"main.mpl": "", "a.test.mpl": f"module Help do\n{test}end\n{test}"})
    assert "`test` is not allowed inside a module block" in meshc_test(tmp_path).stderr


def test_coverage_tells_apart_the_branches_of_modules_in_one_file(tmp_path: Path) -> None:
    own = "pub fn sign(n :: Int) do\n  if n > 0 do\n    1\n  else\n    0\n  end\nend\n"
    body = "assert_eq(TaxRate.of(true) + Shop.sign(0), 7)"
    test = f'import Shop\nimport TaxRate\ntest("a") do\n  {body}\nend\n'
    write_files(tmp_path, {"main.mpl": MAIN, "shop.mpl": BLOCK + own, "a.test.mpl": test})
    assert re.search(r"^shop.mpl .*% +7, 13$", run_commands(tmp_path, "test --coverage"), re.M)


def test_documentation_has_a_page_for_a_block(tmp_path: Path) -> None:
    write_files(tmp_path, {"shop/main.mpl": BLOCK + MAIN})
    assert meshc("doc", "--html", "site", "--project", "shop", cwd=tmp_path).returncode == 0
    page = (tmp_path / "site/project/TaxRate.html").read_text(encoding="utf-8")
    assert "The rates of one country." in page and "is_food" in page


def test_python_imports_a_block_like_a_file(tmp_path: Path) -> None:
    write_files(tmp_path, {"blocks_shop/main.mpl": BLOCK + MAIN})
    with python_host(tmp_path):
        assert importer.install("blocks_shop").tax_rate.of(True) == 7


def test_entity_keeps_its_state_when_its_block_becomes_a_file(tmp_path: Path) -> None:
    entity = """pub struct Count do
  n :: Int
end

@entity service Visits do
  fn init(_key :: String) -> Count = Count { n: 0 }

  call Add() :: Int do |count|
    (Count { n: count.n + 1 }, count.n + 1)
  end
end
"""
    main = 'import Stats\n\nfn main() = println("${Visits.add("a")}")\n'
    store = {"MESH_STORE": f"sqlite:{tmp_path / 'store.db'}"}
    for files, expected in (
        ({"main.mpl": f"module Stats do\n{entity}end\n{main}"}, "1\n"),
        ({"main.mpl": main, "stats.mpl": entity}, "2\n"),
    ):
        done = meshc("run", ".", cwd=write_files(tmp_path, files), env=store)
        assert done.stdout == expected, done.stderr


def test_node_spawns_an_actor_of_a_block_by_its_name(tmp_path: Path) -> None:
    main = """import Far

module Far do
  actor echo(parent :: Pid<String>) do
    send(parent, "hello")
  end
end

fn main() do
  Node.start("near@localhost:0", "a long and random secret")
  Node.spawn(Node.self(), Far.echo, self())
  receive do
    text -> println(text)
  after 10000 -> println("timeout")
  end
  Node.stop()
end
"""
    done = meshc("run", ".", cwd=write_files(tmp_path, {"main.mpl": main}))
    assert done.stdout == "hello\n", done.stderr


@pytest.mark.parametrize("share", [parallel.MIN_SHARE_BYTES, 1], ids=["serial", "parallel"])
def test_cached_build_equals_a_cold_one_after_each_edit(
    share: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(parallel, "MIN_SHARE_BYTES", share)
    sources = {"main": MAIN, "shop": BLOCK, "other": "pub fn one() = 1\n"}
    assert verified_build(inputs_of(sources)).checked == ["Other", "Shop", "TaxRate", "Main"]
    assert verified_build(inputs_of(sources)).checked == []
    assert verified_build(inputs_of(sources | {"shop": BLOCK.replace("19", "20")})).checked == [
        "Shop",
        "TaxRate",
    ]
    for edit in (
        {"shop": BLOCK.replace("pub module", "module")},
        {"shop": BLOCK.replace("Bool", "Int")},
        {"shop": BLOCK.replace("7", "7 +")},
        {"tax_rate": "pub fn of(b :: Bool) = 1\n"},
        {"other": BLOCK},
        {"other": BLOCK, "shop": ""},
        {"main": BLOCK + MAIN, "shop": ""},
        {},
    ):
        verified_build(inputs_of(sources | edit))
