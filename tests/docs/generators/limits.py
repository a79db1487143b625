'''The tables of `docs/reference/limits.md`.

A constant or a setting declares a limit in its docstring:

    MAX_KEY_BYTES: Final = 4096
    """The size of a key, in UTF-8.

    Limit (sharded services, bytes): A call with a longer key panics.
    """

The first paragraph tells users what is limited. The paragraph `Limit` has a key of `TOPICS`, the
unit of the value, and the consequence of exceeding it. Other paragraphs are for contributors.
'''

import re
from dataclasses import dataclass

from meshrt.system.settings import Integer
from tests.docs.generators import table
from tests.docs.generators.constants import ROOT, Constant, constants

TOPICS = {
    "language": "Language and compiler",
    "library": "Standard library",
    "processes": "Processes",
    "clusters": "Clusters",
    "local clusters": "Local clusters",
    "sharded services": "Sharded services",
    "watches": "Watches",
    "entities": "Entities",
    "views": "Views",
    "store": "The store",
    "workflows": "Workflows",
    "queues": "Queues and schedules",
    "streams": "Streams",
    "web": "Web",
    "tcp": "TCP",
    "databases": "Databases",
    "python": "Python",
    "clients": "Clients",
    "operating": "Logs, metrics and traces",
    "simulation": "Simulation",
    "tools": "Tools",
    "compatibility": "Compatibility features",
}
"""The headings of the page, in order."""

_DECLARATION = re.compile(r"Limit \((?P<topic>[\w ]+), (?P<unit>[\w ]+)\): (?P<consequence>.+\.)")
_SIZES = {"GiB": 1 << 30, "MiB": 1 << 20, "KiB": 1 << 10}
_TIMES = {"days": 86_400_000, "hours": 3_600_000, "minutes": 60_000}


@dataclass(frozen=True)
class Limit:
    """A declared limit. `topic` is a key of `TOPICS`, and the other fields are Markdown."""

    topic: str
    subject: str
    value: str
    consequence: str


def amount(number: float, unit: str) -> str:
    """Return a quantity with its unit, in the largest multiple of bytes or time that divides it."""
    if unit == "seconds":
        number, unit = round(number * 1000), "milliseconds"
    if unit == "milliseconds":
        for name, size in _TIMES.items():
            if number > size and number % size == 0:
                return f"{number // size:,.0f} {name}"
        return f"{number / 1000:,g} s" if number >= 1000 else f"{number:g} ms"
    if unit == "bytes":
        for name, size in _SIZES.items():
            if number >= size and number % size == 0:
                return f"{number // size:,} {name}"
    return f"{number:,} {unit}"


def limit_of(constant: Constant) -> Limit | None:
    """Return the limit that a constant declares, if any."""
    subject, *rest = constant.paragraphs or [""]
    line = next((each for each in rest if each.startswith("Limit (")), None)
    if line is None:
        return None
    found = _DECLARATION.fullmatch(line)
    assert found, f"{constant.module}.{constant.name}: invalid declaration: {line}"
    assert found["topic"] in TOPICS, f"{constant.module}.{constant.name}: unknown topic"
    value = constant.value()
    if isinstance(value, Integer) and value.default < value.minimum:
        shown = f"None, or `{value}`"
    elif isinstance(value, Integer):
        shown = f"{amount(value.default, found['unit'])}, or `{value}`"
    else:
        shown = amount(value, found["unit"])
    return Limit(found["topic"], subject.removesuffix("."), shown, found["consequence"])


def declared() -> list[Limit]:
    """Return all limits, in the order of their files."""
    limits = []
    for path in sorted([*ROOT.glob("meshc/**/*.py"), *ROOT.glob("meshrt/**/*.py")]):
        if count := path.read_text(encoding="utf-8").count("Limit ("):
            found = [limit for each in constants(path) if (limit := limit_of(each))]
            assert len(found) == count, f"{path}: a limit is not a later paragraph of a constant"
            limits += found
    return limits


def generate() -> str:
    """Return a section for each topic."""
    limits = declared()
    sections = []
    for topic, heading in TOPICS.items():
        rows = [[x.subject, x.value, x.consequence] for x in limits if x.topic == topic]
        sections.append(f"## {heading}\n\n{table(['Limit', 'Value', 'Beyond it'], rows)}")
    return "\n".join(sections)
