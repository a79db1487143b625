"""Calls of entities from Python."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import forking

pytestmark = pytest.mark.slow

BANK = """\
@entity service Account do
  fn init(_owner :: String) = 0

  call Add(id :: Int, key :: Int) :: Int do |cents|
    (cents + id * key, cents + id * key)
  end
end

@entity service Total do
  cast Add(n :: Int) do |total|
    total + n
  end

  call Get() :: Int do |total|
    (total, total)
  end

  call Divide(by :: Int) :: Int do |total|
    (total, total / by)
  end
end
"""

CALLER = """\
import asyncio
import meshc.importer
bank = meshc.importer.install("bank")
import bank.aio
print(bank.Account.add("ann", 2, 3, id="r1"), bank.Account.add("ann", id_=2, key_=3, id="r1"))
bank.Total.add(5, timeout=60000)
bank.Total.add(7, after=3600000)
print(bank.Total.get(), bank.Account.keys(None, 5), asyncio.run(bank.aio.Account.keys("ann", 5)))
try:
    bank.Total.get(timeout="soon")
except TypeError as error:
    print(error)
"""


def write_project(directory: Path) -> None:
    (directory / "bank").mkdir()
    (directory / "bank/main.mpl").write_text(BANK)


def run_caller(tmp_path: Path, source: str) -> subprocess.CompletedProcess[str]:
    write_project(tmp_path)
    store = {"MESH_STORE": "sqlite:store.db", "MESH_LOG": "mesh.entities=error"}
    return subprocess.run(
        [sys.executable, "-c", source],
        cwd=tmp_path,
        env={**os.environ, "XDG_CACHE_HOME": str(tmp_path), **store},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


def test_python_calls_entities_with_options(tmp_path: Path) -> None:
    done = run_caller(tmp_path, CALLER)
    expected = "6 6\n5 ['ann'] []\nexpected `timeout` in whole milliseconds"
    assert done.stdout.startswith(expected) and not done.stderr


FAILING_CALLER = """\
import meshc.importer
from meshrt.python import MeshCallError
bank = meshc.importer.install("bank")
for call in (
    lambda: bank.Total.divide(0),
    lambda: bank.Total.get(id="x" * 513),
):
    try:
        call()
    except MeshCallError as error:
        print(error.kind)
"""


def test_failed_call_raises_an_error_with_its_kind(tmp_path: Path) -> None:
    kinds = run_caller(tmp_path, FAILING_CALLER).stdout.split()
    assert kinds == ["Crashed", "Refused"]


def test_stubs_declare_keys_and_options(tmp_path: Path) -> None:
    write_project(tmp_path)
    done = forking.meshc(["stubs", "bank", "-o", "out"], tmp_path, dict(os.environ))
    assert done.returncode == 0, done.stderr
    stub = (tmp_path / "out/bank/__init__.pyi").read_text()
    options = "*, id: str | None=None, timeout: int | timedelta | None=None"
    assert f"def add(key: str, id_: int, key_: int, {options}) -> int" in stub
    assert f"def add(n: int, {options}, after: int | timedelta | None=None) -> None" in stub
