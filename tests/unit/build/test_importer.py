"""Importing Mesh modules from Python."""

import importlib
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

import meshc.importer
from meshrt.system.loading.loader import install
from tests.support.project_files import write_files


@pytest.fixture(autouse=True)
def _own_cache(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    yield
    # Installing an empty program also removes the previous program from `sys.modules`.
    sys.meta_path.remove(install({}))


def test_project_modules_can_be_imported(tmp_path: Path) -> None:
    files = {
        "main.mpl": "import Pricing.TaxRate\nfn main() do\n  ()\nend\n",
        "pricing/tax_rate.mpl": "pub fn gross(net :: Int) = net * 119 / 100\n",
    }
    root = write_files(tmp_path / "shop", files)
    for _ in ("compiled", "cached"):
        meshc.importer.install(root)
        module = importlib.import_module("mesh.pricing.taxrate")
        assert module.gross(100) == 119
        assert module.__file__ == str(root / "pricing" / "tax_rate.mpl")


def test_compile_error_or_missing_project_raises_import_error(tmp_path: Path) -> None:
    root = write_files(tmp_path / "shop", {"main.mpl": "fn main() do\n  println(1)\nend\n"})
    with pytest.raises(ImportError, match=r"Compilation failed[\s\S]*main\.mpl:2:11"):
        meshc.importer.install(root)
    with pytest.raises(ImportError, match="does not exist"):
        meshc.importer.install(tmp_path / "gone")


def test_name_of_an_imported_module_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(ImportError, match="`pytest` is already imported; use install"):
        meshc.importer.install(write_files(tmp_path / "pytest", {"main.mpl": ""}))
