"""Snapshots of the text and JSON output for every diagnostic code.

`reports/CODE.md` contains the "Wrong" example from the code's page and its diagnostics in both
formats. After changing a message, update the snapshots and review the diff from the point of view
of a user who has made that error:

    MESH_UPDATE=1 pytest tests/unit/diagnostics
    git diff tests/unit/diagnostics/reports
"""

import json
import os
from pathlib import Path

import pytest

from meshc.diagnostics import catalogue, render, render_json
from tests.support.tiers import sampled
from tests.unit.diagnostics.examples import EMITTED_CODES, example_files, reported

REPORTS = Path(__file__).parent / "reports"


def snapshot(code: str) -> str:
    page = catalogue.page(code)
    files = example_files(code, "Wrong")
    diagnostics = reported(files)
    parts = [f"# {code}: {page.title}"]
    for path, text in files.items():
        parts.append(f"```mesh{'' if path == 'main.mpl' else ' ' + path}\n{text}```")
    parts.append("```text\n" + "".join(render(d) + "\n" for d in diagnostics) + "```")
    parts.append("```json\n" + "".join(render_json(d) + "\n" for d in diagnostics) + "```")
    return "\n\n".join(parts) + "\n"


@pytest.mark.parametrize("code", EMITTED_CODES)
def test_output_matches_the_snapshot(code: str) -> None:
    path = REPORTS / f"{code}.md"
    found = snapshot(code)
    if os.environ.get("MESH_UPDATE"):
        path.write_text(found, encoding="utf-8")
    assert found == path.read_text(encoding="utf-8")


def test_every_snapshot_belongs_to_a_code() -> None:
    assert {path.stem for path in REPORTS.glob("*.md")} == set(EMITTED_CODES)


@pytest.mark.parametrize("code", sampled(EMITTED_CODES, 8))
def test_text_and_json_output_agree(code: str) -> None:
    files = example_files(code, "Wrong")
    for diagnostic in reported(files):
        record = json.loads(render_json(diagnostic))
        assert list(record) == ["code", "severity", "message", "file", "spans", "fix", "notes"]
        assert record["code"] == code
        warns = diagnostic.severity == "warning"
        assert (record["severity"] == "warning") is warns
        assert warns or not code.startswith("W")
        assert "\n" not in record["message"]
        source = files[record["file"]].encode()
        text = render(diagnostic)
        assert record["message"] in text
        first, *rest = (record["fix"] or "").split("\n")
        assert not first or f"Help: {first}" in text or "Help 1:" in text
        assert all(line in text for line in rest)
        for span in record["spans"]:
            marked = files[span.get("file", record["file"])].encode()[span["start"] : span["end"]]
            assert marked and len(marked) < len(source)
            assert span["label"] in text
            assert (span["line"], span["column"]) < (span["end_line"], span["end_column"])
