"""The limits of the options of library functions, for the compiler and the runtime."""

from collections.abc import Sequence
from typing import Final

_MAX_TAGS: Final = 16

# The bytes of a tag. With the type and the id of its run, it must fit into an entry of an index.
_MAX_NAME: Final = 64
_MAX_VALUE: Final = 256

RANGES: Final = {"priority": (0, 1_000_000), "delay": (0, 10**12), "concurrency": (1, 10_000)}
"""The least and the greatest value of each integer option. The longest delay is 31 years."""


def number_problem(option: str, value: int) -> str:
    """Return the reason why the value of an integer option is invalid, or ""."""
    least, greatest = RANGES[option]
    if least <= value <= greatest:
        return ""
    return f"the option `{option}` must be from {least} to {greatest}, but it is {value}"


def tags_problem(tags: Sequence[tuple[str, str]]) -> str:
    """Return the reason why the names and values of some tags are invalid, or ""."""
    if len(tags) > _MAX_TAGS:
        return f"a run can have at most {_MAX_TAGS} tags, but there are {len(tags)}"
    for name, value in tags:
        if problem := _text_problem(name, _MAX_NAME):
            return f"the name of a tag {problem}"
        if not name or "=" in name:
            return f'the name of a tag must not be empty or contain `=`, but it is "{name}"'
        if problem := _text_problem(value, _MAX_VALUE):
            return f"the value of the tag `{name}` {problem}"
    return "a run can have only one value for each tag" if len(dict(tags)) < len(tags) else ""


def _text_problem(text: str, limit: int) -> str:
    try:
        size = len(text.encode())
    except UnicodeEncodeError:
        return "is not valid Unicode"
    if "\0" in text:
        return "must not contain a NUL character"
    return f"has {size} bytes, but the limit is {limit}" if size > limit else ""
