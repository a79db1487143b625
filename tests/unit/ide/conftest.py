from __future__ import annotations

from functools import partial
from pathlib import Path

import pytest

from tests.unit.ide.analysed_projects import Make, workspace_of


@pytest.fixture
def workspace(tmp_path: Path) -> Make:
    return partial(workspace_of, tmp_path)
