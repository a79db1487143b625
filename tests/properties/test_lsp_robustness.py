"""Fuzz tests of the language server.

Any request at any position in any document must return a result or an error response. The server
must never crash.
"""

import sys
from pathlib import Path
from random import Random
from typing import Any

import pytest

from meshc.tools.lsp.dispatch import dispatch_request
from meshc.tools.lsp.features.diagnostics import lsp_diagnostics
from meshc.tools.lsp.projects import Projects
from meshc.tools.lsp.protocol import ResponseError
from tests.properties.source_edits import ROOT, edited
from tests.support.tiers import sampled

pytestmark = pytest.mark.slow

PROGRAMS = [
    *("samples/shapes.mpl", "tests/programs/actors/selective_receive.mpl"),
    "tests/web/programs/socket_chat/hall.mpl",
    *("tests/programs/traits/generic_types.mpl", "tests/soak/member.mpl"),
]
POSITION_METHODS = (
    *("completion", "hover", "definition", "typeDefinition", "references", "documentHighlight"),
    *("prepareRename", "rename", "signatureHelp"),
)
DOCUMENT_METHODS = (
    *("documentSymbol", "foldingRange", "semanticTokens/full", "inlayHint", "codeLens"),
    *("formatting", "codeAction"),
)


def send_all_requests(projects: Projects, uri: str, random: Random, text: str) -> None:
    lines = text.splitlines() or [""]
    line = random.randrange(len(lines))
    position = {"line": line, "character": random.randrange(len(lines[line]) + 2)}
    params: dict[str, Any] = {
        "textDocument": {"uri": uri},
        "position": position,
        "newName": random.choice(["other", "Other"]),
        "context": {"includeDeclaration": True},
        "range": {"start": position, "end": position},
    }
    lsp_diagnostics(projects.view(uri))
    for method in (*POSITION_METHODS, *DOCUMENT_METHODS):
        try:
            dispatch_request(projects, f"textDocument/{method}", params)
        except ResponseError:
            continue


def run(program: str, seed: int, count: int, directory: Path) -> None:
    random = Random(seed)
    text = original = (ROOT / program).read_text()
    uri = (directory / "main.mpl").as_uri()
    (directory / "main.mpl").write_text(text)
    projects = Projects()
    projects.open_document(uri, 0, text)
    first = lsp_diagnostics(projects.view(uri))
    for version in range(1, count + 1):
        text = original if random.random() < 0.25 else edited(random, text)
        projects.open_document(uri, version, text)
        try:
            send_all_requests(projects, uri, random, text)
        except Exception as failure:
            failure.add_note(f"{program} {seed} {version}")
            raise
    projects.open_document(uri, count + 1, original)
    assert lsp_diagnostics(projects.view(uri)) == first, (
        f"{program} {seed}: diagnostics changed after restoring the original source"
    )


@pytest.mark.parametrize("program", sampled(PROGRAMS, 5))
def test_requests_at_random_positions_never_crash(program: str, tmp_path: Path) -> None:
    run(program, 1, 8, tmp_path)


if __name__ == "__main__":
    # For a longer run: python -m tests.properties.test_lsp_robustness SEED COUNT
    from tempfile import mkdtemp

    for each in PROGRAMS:
        run(each, int(sys.argv[1]), int(sys.argv[2]), Path(mkdtemp()))
        print("done", each, flush=True)
