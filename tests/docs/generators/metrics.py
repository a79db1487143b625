"""The tables of `docs/reference/metrics.md`, from `meshrt.process.observe.runtime_metrics`.

The description of a metric is its help text, followed by the docstring of its declaration. A label
is a string constant with a docstring, unless the docstring of its metric describes it.
"""

from pathlib import Path

from meshrt.process.observe import runtime_metrics
from tests.docs.generators import table
from tests.docs.generators.constants import constants, groups

_SOURCE = Path(runtime_metrics.__file__)


def _labels() -> dict[str, list[str]]:
    """Return the paragraphs that describe each label."""
    labels: dict[str, list[str]] = {}
    for constant in constants(_SOURCE):
        if isinstance(name := getattr(runtime_metrics, constant.name, None), str):
            labels.setdefault(name, []).extend(constant.paragraphs)
    return labels


def generate() -> str:
    """Return a section for each group of metrics, and one for the labels."""
    labels = _labels()
    sections = []
    for group in groups(_SOURCE):
        rows = []
        for constant in group.constants:
            metric = getattr(runtime_metrics, constant.name)
            text = " ".join([metric.help, *constant.paragraphs])
            for label in metric.labels:
                assert label in labels or f"`{label}`" in text, f"{metric.name}: describe {label}"
            names = ", ".join(f"`{label}`" for label in metric.labels)
            rows.append([f"`{metric.name}`", metric.kind, names, text])
        sections.append(group.heading() + table(["Name", "Kind", "Labels", "Description"], rows))
    rows = [[f"`{name}`", " ".join(paragraphs)] for name, paragraphs in labels.items()]
    return "\n".join([*sections, f"## Labels\n\n{table(['Label', 'Value'], rows)}"])
