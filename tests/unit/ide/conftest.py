from functools import partial
from pathlib import Path

import pytest

from tests.unit.ide.analysed_projects import WorkspaceFactory, workspace_of


@pytest.fixture
def workspace(tmp_path: Path) -> WorkspaceFactory:
    return partial(workspace_of, tmp_path)
