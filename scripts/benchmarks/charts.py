"""Bar charts of benchmark results, as SVG.

The charts have the size, the fonts and the light and dark colours of the diagrams in `docs/images`.
The same results always produce the same text, so that a new measurement makes a small diff.
"""

import argparse
from collections.abc import Iterator, Sequence
from html import escape
from pathlib import Path
from statistics import median
from typing import NamedTuple

_WIDTH, _ZOOM, _MARGIN = 420, 1.15, 10
# The bars end here, and their values are in the remaining width.
_RIGHT = 366
# An upper estimate of the mean width of a character in a label.
_CHARACTER = 7.6

_STYLE = """\
<style>
    svg { --paper: #fdfcfa; --ink: #25262b; --soft: #5c5f6a; --accent: #0b6e75; --other: #a6a9b4; }
    @media (prefers-color-scheme: dark) {
      svg {
        --paper: #17181c; --ink: #dcdde2; --soft: #a6a9b4; --accent: #5cc4c8; --other: #5c5f6a;
      }
    }
    text { font: 14px system-ui, sans-serif; fill: var(--soft); text-anchor: middle; }
    .name { font-size: 15px; font-weight: 600; fill: var(--ink); }
    .ink { fill: var(--ink); }
    .start { text-anchor: start; }
    .end { text-anchor: end; }
    .paper { fill: var(--paper); }
    .mesh { fill: var(--accent); }
    .other { fill: var(--other); }
    .range { stroke: var(--ink); stroke-width: 1.5; }
    .mark { stroke: var(--ink); stroke-dasharray: 4 3; }
  </style>"""


class Bar(NamedTuple):
    """The median of `values`. If there are several, a line below the bar shows their range."""

    label: str
    values: Sequence[float]
    is_mesh: bool = True


class Group(NamedTuple):
    """Bars on one linear scale from 0.

    Attributes:
        parity: For bars that are ratios, the label of a dashed line at 1.
    """

    bars: Sequence[Bar]
    title: str = ""
    parity: str = ""


class Panel(NamedTuple):
    """The groups that show one quantity."""

    title: str
    subtitle: str
    groups: Sequence[Group]


def add_option(parser: argparse.ArgumentParser) -> None:
    """Add --chart. It rejects an unusable path at once, and not after the measurements."""

    def file(text: str) -> Path:
        path = Path(text)
        if path.is_dir() or not path.parent.is_dir():
            raise argparse.ArgumentTypeError(f"{text} is not a file in an existing directory")
        return path

    parser.add_argument(
        "--chart",
        type=file,
        metavar="FILE",
        help="also write a bar chart as SVG; a relative path starts at the root of the checkout",
    )


def svg(panels: Sequence[Panel]) -> str:
    """Return an SVG document with the panels below each other. Each group must have a bar."""
    labels = [bar.label for panel in panels for group in panel.groups for bar in group.bars]
    left = round(2 * _MARGIN + _CHARACTER * max(map(len, labels)))
    elements, y = [], 0
    for panel in panels:
        elements.append(_text(_WIDTH / 2, y + 24, panel.title, "name"))
        elements.append(_text(_WIDTH / 2, y + 43, panel.subtitle))
        y += 54
        for group in panel.groups:
            if heading := group.title:
                elements.append(_text(_MARGIN, y + 15, heading, "ink start"))
                y += 24
            y += 20 if group.parity else 0
            elements += _bars(group, left, y)
            y += _pitch(group) * len(group.bars) + 6
    size = f'viewBox="0 0 {_WIDTH} {y}" width="{_WIDTH * _ZOOM:.0f}" height="{y * _ZOOM:.0f}"'
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {size} role="img">',
        f"<title>{escape('. '.join(panel.title for panel in panels))}</title>",
        _STYLE,
        f'<rect class="paper" width="{_WIDTH}" height="{y}" rx="8"/>',
        *elements,
    ]
    return "\n  ".join(lines) + "\n</svg>\n"


def _pitch(group: Group) -> int:
    return 25 if any(len(bar.values) > 1 for bar in group.bars) else 17


def _bars(group: Group, left: int, top: int) -> Iterator[str]:
    largest = max(1 if group.parity else 0, *(max(bar.values) for bar in group.bars))
    scale = (_RIGHT - left) / (largest or 1)
    y = top
    for bar in group.bars:
        value, kind = median(bar.values), "mesh" if bar.is_mesh else "other"
        yield _text(left - 8, y + 11, bar.label, "end")
        yield f'<rect class="{kind}" x="{left}" y="{y}" width="{value * scale:.1f}" height="12"/>'
        if len(bar.values) > 1:
            low, high = (left + scale * end(bar.values) for end in (min, max))
            yield f'<path class="range" d="M{low:.1f} {y + 16}H{high:.1f}"/>'
        decimals = 2 if value < 10 else 1 if value < 100 else 0
        yield _text(_WIDTH - _MARGIN, y + 11, f"{value:.{decimals}f}", "ink end")
        y += _pitch(group)
    if group.parity:
        yield f'<path class="mark" d="M{left + scale:.1f} {top - 5}V{y - 2}"/>'
        # The label stays inside the chart if the line is at the right end.
        centre = min(left + scale, _WIDTH - _MARGIN - _CHARACTER * len(group.parity) / 2)
        yield _text(centre, top - 10, group.parity)


def _text(x: float, y: int, content: str, style: str = "") -> str:
    attribute = f' class="{style}"' if style else ""
    return f'<text x="{x:.0f}" y="{y}"{attribute}>{escape(content)}</text>'
