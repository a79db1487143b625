"""Tests for the charts of the benchmarks."""

from pathlib import Path
from xml.etree import ElementTree

import pytest

from scripts.benchmarks import local
from scripts.benchmarks.everyday import __main__ as everyday


def shapes(svg: str, style: str) -> list[dict[str, str]]:
    return [shape.attrib for shape in ElementTree.fromstring(svg).iterfind(f"*[@class='{style}']")]


def test_bars_are_proportional_to_medians_and_the_line_is_at_one() -> None:
    svg = local.chart({"a < b": [0.5, 1, 4], "c": [2]})
    one, two = shapes(svg, "mesh")
    assert float(two["width"]) == pytest.approx(2 * float(one["width"]), abs=0.2)
    (line,) = shapes(svg, "mark")
    assert line["d"].startswith(f"M{float(one['x']) + float(one['width']):.1f} ")
    assert len(shapes(svg, "range")) == 1


def test_programs_are_sorted_by_ratio() -> None:
    svg = everyday.chart({"slow": 3, "fast": 0.5, "even": 1})
    assert svg.index(">fast<") < svg.index(">even<") < svg.index(">slow<")


@pytest.mark.parametrize(
    ("file", "problem"),
    [("missing/a.svg", "is not a file in an existing directory"), ("a.svg", "needs the peer")],
)
def test_impossible_chart_is_rejected_before_measuring(
    file: str, problem: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(SystemExit):
        local.main(["--only", "asyncio", "--chart", str(tmp_path / file)])
    assert problem in capsys.readouterr().err
