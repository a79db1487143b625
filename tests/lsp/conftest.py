from collections.abc import Iterator
from pathlib import Path

import pytest

pytest.importorskip("pygls")

from tests.lsp.editor import Editor


@pytest.fixture
def editor(tmp_path: Path) -> Iterator[Editor]:
    found = Editor(tmp_path)
    yield found
    assert found.close() == 0


@pytest.fixture(scope="session")
def session_editor(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Editor]:
    found = Editor(tmp_path_factory.mktemp("projects"))
    yield found
    assert found.close() == 0


@pytest.fixture
def shared(session_editor: Editor, request: pytest.FixtureRequest) -> Editor:
    """Return the session's editor, which reuses one server, with a new directory for this test."""
    session_editor.root = session_editor.top / str(abs(hash(request.node.nodeid)))
    session_editor.root.mkdir(exist_ok=True)
    return session_editor
