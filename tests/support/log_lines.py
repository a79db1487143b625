"""Removal of the time from log lines, so that tests can compare them."""

import re

TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"

# These prefixes identify a line without its level.
_HEAD = re.compile(
    rf"{TIME} \[[a-z]+\] (?=Mesh[ :]|mesh node: |\[mesh-rt\] |\[launcher\] |… and [\d,]+ more)"
)


def without_heads(text: str) -> str:
    """Remove the time and the level before crash reports and other lines that have a prefix."""
    return _HEAD.sub("", text)


def without_times(text: str) -> str:
    """Remove the time from each log line, and keep its level."""
    return re.sub(rf"{TIME} (?=\[)", "", text)
