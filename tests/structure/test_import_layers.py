"""Import rules: the import-linter contracts in pyproject.toml hold, and they catch violations."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]

VIOLATIONS = {
    "meshrt/log/formats.py": "meshc.source",
    "meshc/source.py": "meshc.cli.arguments",
    "meshc/effects/__init__.py": "meshrt.node.driver",
    "meshrt/sql/query.py": "meshrt.std.string",
    "meshrt/process/core/scheduler.py": "meshrt.process.behaviours.service",
    "meshrt/node/state/cluster.py": "meshrt.node.wire.transport",
    "meshrt/entities/rules/owner.py": "meshrt.entities.store.sqlite",
}
"""Forbidden imports by file. Together they break every contract."""


def lint_imports(directory: Path) -> subprocess.CompletedProcess[str]:
    """Run import-linter on the packages in `directory`."""
    command = [str(Path(sys.executable).with_name("lint-imports")), "--no-cache"]
    return subprocess.run(command, cwd=directory, capture_output=True, text=True, check=False)


def test_all_contracts_hold() -> None:
    done = lint_imports(ROOT)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.slow
def test_every_contract_rejects_a_planted_import(tmp_path: Path) -> None:
    shutil.copy(ROOT / "pyproject.toml", tmp_path)
    for package in ("meshc", "meshrt"):
        shutil.copytree(ROOT / package, tmp_path / package, ignore=shutil.ignore_patterns("*.pyc"))
    for name, module in VIOLATIONS.items():
        with (tmp_path / name).open("a") as file:
            file.write(f"\nimport {module}\n")
    done = lint_imports(tmp_path)
    assert done.returncode == 1
    assert "Contracts: 0 kept" in done.stdout, done.stdout
