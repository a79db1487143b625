"""Inspection of Python signatures by `meshc check --python` and `meshc python`."""

from __future__ import annotations

from pathlib import Path

import pytest

from meshc.build.pipeline import analyse_program
from meshc.discovery import discover
from meshc.tools.python_signatures import checking
from meshc.tools.python_signatures.checking import check_signatures
from meshc.tools.python_signatures.generate import Unknown, propose
from meshc.tools.python_signatures.inspector_client import InspectionFailed

SHOP = """
import threading

class Till:
    def add(self, coins: int, *, note: str, currency: str = "EUR") -> "Till | None":
        print("nobody reads this")

def prices(names: list[str], tax: float = 0.19) -> dict[str, float]: ...
async def order(name: str, count: int | str) -> None: ...
def hire(f, n): ...
def pay(who): ...
LIMIT = 5
print("nor this")
"""
STUBS = """
from collections.abc import Callable
def hire(f: Callable[[int], str], n: int) -> tuple[int, bytes]: ...
"""


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a project directory that contains a Python module, with an empty cache."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    directory = tmp_path / "project"
    directory.mkdir()
    (directory / "shop.py").write_text(SHOP)
    (directory / "shop.pyi").write_text(STUBS)
    # A project file must not shadow the standard library module of the same name.
    (directory / "types.py").write_text("raise AssertionError")
    return directory


def findings(project: Path, *declarations: str) -> list[str]:
    """Return the warnings for a program that consists of the given declarations."""
    path = project / "main.mpl"
    path.write_text("\n".join((*declarations, "fn main() = ()")) + "\n")
    found = check_signatures(analyse_program(discover(str(project))).modules, str(project))
    assert {diagnostic.code for diagnostic in found} <= {"W0006"}
    return [f"{d.source.position(d.span.start)[0]}: {d.message}" for d in found]


def test_declarations_are_checked_against_python_signatures(project: Path) -> None:
    assert findings(
        project,
        '@python("shop.prices") fn prices(names :: List<String>) -> Map<String, Float>',
        '@python("shop.price") fn price()',
        '@python("shop.prices(names, taxes=1.5)") fn taxed(names :: List<String>)',
        '@python("shop.order") fn order(name :: String, count :: Int)',
        '@python("shop.order", :trio) fn order_with(name :: String, count :: Int)',
        '@python("shop.LIMIT", :here) fn limit -> Int',
        '@python("shop.pay") type Paid',
        '@python("shop.Till") type Till',
        '@python("till.add(1, note=name)") fn add(till :: Till, name :: String)',
        '@python("shop.prices(*names)") fn spread(names :: List<String>)',
        '@python("nosuch.package") fn nothing()',
    ) == [
        "2: `shop` has no `price`; did you mean `prices`?",
        "3: `shop.prices(names: list[str], tax: float = 0.19) -> dict[str, float]`: "
        "got an unexpected keyword argument 'taxes'",
        "4: `shop.order` is an async function: declare it with `:asyncio` or `:trio`",
        "7: `shop.pay` is not a class",
        f"11: the Python package `nosuch` is not installed in {checking.sys.prefix}",
    ]


@pytest.mark.slow
def test_results_are_cached_until_the_package_changes(
    project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked = []
    ask = checking.run_queries
    monkeypatch.setattr(checking, "run_queries", lambda *about: asked.append(1) or ask(*about))
    declared = '@python("shop.discount") fn discount()'
    expected = ["1: `shop` has no `discount`"]
    assert findings(project, declared) == expected
    assert findings(project, declared) == expected
    assert len(asked) == 1
    (project / "shop.py").write_text("def discount(): ...")
    assert findings(project, declared) == []


@pytest.mark.slow
def test_system_exit_during_import_is_reported(project: Path) -> None:
    (project / "shop.py").write_text("import sys; sys.exit(3)")
    declared = '@python("shop.pay") fn pay()'
    assert findings(project, declared) == ["1: cannot import `shop`: SystemExit: 3"]


@pytest.mark.slow
def test_os_exit_during_import_fails_the_inspection(project: Path) -> None:
    (project / "shop.py").write_text("import os; os._exit(3)")
    with pytest.raises(InspectionFailed, match="Python exited with status 3 while it imported"):
        findings(project, '@python("shop.pay") fn pay()')


@pytest.mark.slow
def test_endless_import_times_out(project: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshc.tools.python_signatures.inspector_client.TIMEOUT_SECONDS", 0.01)
    (project / "shop.py").write_text("import signal; signal.pause()")
    with pytest.raises(Unknown, match="could not be imported within"):
        propose("shop.pay", str(project))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "expected"),
    [
        (
            "shop.prices",
            '@python("shop.prices") fn prices(names :: List<String>) -> Map<String, Float>',
        ),
        (
            "shop.order",
            '@python("shop.order", :asyncio) fn order(name :: String, count :: Int)',
        ),
        (
            "shop.hire",
            '@python("shop.hire") fn hire(f :: Fun(Int) -> String, n :: Int) -> (Int, Bytes)',
        ),
        ("shop.pay", '@python("shop.pay") fn pay(who :: Python) -> Python'),
        ("shop.LIMIT", '@python("shop.LIMIT", :here) fn limit -> Int'),
        (
            "shop.Till",
            '@python("shop.Till") type Till\n@python("shop.Till") fn till() -> Till',
        ),
        (
            "shop.Till.add",
            '@python("shop.Till") type Till\n'
            '@python("till.add(coins, note=note)") '
            "fn add(till :: Till, coins :: Int, note :: String) -> Till?",
        ),
    ],
)
def test_declarations_are_generated_from_python_signatures(
    project: Path, name: str, expected: str
) -> None:
    assert propose(name, str(project)) == expected
    # The generated declarations pass the check unchanged.
    assert findings(project, *expected.splitlines()) == []


@pytest.mark.slow
def test_generating_a_declaration_for_an_unknown_name_fails(project: Path) -> None:
    with pytest.raises(Unknown, match="`shop` has no `nothing`"):
        propose("shop.nothing", str(project))
