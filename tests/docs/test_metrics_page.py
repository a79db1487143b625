"""Tests of the runtime's metrics as a whole. docs/reference/metrics.md is generated from them."""

import re

from meshrt.process.observe.metrics import name_error
from meshrt.process.observe.runtime_metrics import DECLARED
from tests.docs.generators.metrics import generate


def test_page_lists_every_metric() -> None:
    listed = re.findall(r"^\| `(\w+)` \| (?:counter|gauge|histogram) ", generate(), re.MULTILINE)
    assert listed == [each.name for each in DECLARED]


def test_programs_cannot_use_the_name_of_a_runtime_metric() -> None:
    assert all("is reserved" in (name_error(each.name) or "") for each in DECLARED)
