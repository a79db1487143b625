"""Test files share a compiled module only if its code would be identical."""

import sys
from pathlib import Path

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.tools.testing.targets import program_of, project_modules
from tests.support import forking

SHOP = """let seen = %{}

pub fn remembered() = seen

pub fn called(action) -> Int do
  action(2)
end

pub fn label(item) -> String do
  "<${item}>"
end
"""
FILES = {
    "plain": 'import Shop\ntest("plain") do\n  assert_eq(Shop.called(fn n -> n + 1 end), 3)\nend\n',
    "again": (
        'import Shop\ntest("again") do\n  assert_eq(Shop.called(fn n -> n * 5 end), 10)\nend\n'
    ),
    "waits": """import Shop
test("waits") do
  let wait = fn n do
    Timer.sleep(1)
    n
  end
  assert_eq(Shop.called(wait), 2)
end
""",
    "shows": """import Shop
struct Ware do
  name :: String
end
impl Display for Ware do
  fn to_string(self) = "item " <> self.name
end
test("shows") do
  assert_eq(Shop.label(Ware { name: "tea" }), "<item tea>")
end
""",
    "texts": """import Shop
test("texts") do
  let known :: Map<String, Int> = Shop.remembered()
  assert_eq(Map.size(known), 0)
end
""",
    "numbers": """import Shop
test("numbers") do
  let known :: Map<Int, Bool> = Shop.remembered()
  assert_eq(Map.size(known), 0)
end
""",
}


def project(directory: Path, shop: str) -> Path:
    (directory / "main.mpl").write_text('fn main() do\n  println("main")\nend\n')
    (directory / "shop.mpl").write_text(shop)
    for name, text in FILES.items():
        (directory / f"{name}.test.mpl").write_text(text)
    return directory


@pytest.mark.slow
def test_cache_does_not_affect_test_results(tmp_path: Path) -> None:
    project(tmp_path, SHOP)
    for jobs in ("1", "2"):
        done = forking.run(
            [sys.executable, "-m", "meshc", "test", "-j", jobs],
            cwd=tmp_path,
            capture_output=True,
            text=True,
            check=False,
        )
        assert "6 passed in" in done.stdout, done.stdout + done.stderr


def test_module_is_reused_only_if_its_code_would_be_identical(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / ".cache"))
    closed = SHOP.replace("let seen = %{}\n\npub fn remembered() = seen\n", "")
    inputs, store = project_modules(str(project(tmp_path, closed))), ModuleStore()

    def lowers_shop(name: str) -> bool:
        test = program_of(inputs, str(tmp_path / f"{name}.test.mpl"))
        build = Build(test, store, entry_last=True)
        build.compile()
        return "Shop" in build.lowered

    assert lowers_shop("plain")
    assert not lowers_shop("again")
    assert lowers_shop("waits")
    # The runtime finds the impl, so the code of `label` does not change.
    assert not lowers_shop("shows")
    assert not lowers_shop("plain")
