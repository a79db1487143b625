"""The resolution of dotted Python names."""

import sys
from pathlib import Path

import pytest

from meshrt.python.imports.name_lookup import package
from meshrt.system.loading.loader import ProgramFinder
from meshrt.system.run_mode import RUN_MODE
from meshrt.values import Panic


@pytest.mark.parametrize("is_built", [False, True])
def test_only_a_built_program_asks_for_a_copy_of_a_missing_file(
    is_built: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "argv", [str(tmp_path / "shop")])
    monkeypatch.setattr(RUN_MODE, "is_hosted", False)
    loader = ProgramFinder({})
    loader.has_sources = not is_built
    with pytest.raises(Panic, match="there is no Python package `missing_tools`") as failure:
        exec("package('missing_tools.run')", {"__loader__": loader, "package": package})
    assert failure.value.message.endswith(f"beside the program, into {tmp_path}") == is_built
