"""The table in docs/reference/metrics.md matches the runtime's declarations."""

from pathlib import Path

from meshrt.process.observe.metrics import name_error
from meshrt.process.observe.runtime_metrics import DECLARED

PAGE = (Path(__file__).parents[2] / "docs/reference/metrics.md").read_text(encoding="utf-8")


def rows(heading: str) -> list[list[str]]:
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    lines = [line.replace("`", "") for line in section.splitlines() if line.startswith("| `")]
    return [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines]


def test_the_table_lists_every_metric() -> None:
    declared = [[each.name, each.kind, ", ".join(each.labels), each.help] for each in DECLARED]
    assert rows("Runtime metrics") == declared


def test_every_label_is_described() -> None:
    assert {row[0] for row in rows("Labels")} == {name for m in DECLARED for name in m.labels}


def test_programs_cannot_use_the_name_of_a_runtime_metric() -> None:
    assert all("is reserved" in (name_error(each.name) or "") for each in DECLARED)
