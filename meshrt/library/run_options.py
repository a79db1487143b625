"""The limits of the options of library functions, for the compiler and the runtime."""

from collections.abc import Sequence
from typing import Final

_MAX_TAGS: Final = 16
"""The tags of a run.

Limit (workflows, tags): The start panics.
"""

_MAX_NAME: Final = 64
"""The name of a tag, which must not be empty or contain `=` or NUL.

Limit (workflows, bytes): The start panics. An invalid literal is a compile error.

With its value and the type and the id of its run, it must fit into an entry of an index.
"""

_MAX_VALUE: Final = 256
"""The value of a tag, which must not contain NUL.

Limit (workflows, bytes): The start panics. An invalid literal is a compile error.
"""

_MAX_PRIORITY: Final = 1_000_000
"""The `priority:` of a run, where 0 goes first.

Limit (queues, at most): The start panics. An invalid literal is a compile error.
"""

_MAX_DELAY: Final = 10**12
"""The `delay:` with which a run is started. The limit is about 31 years.

Limit (queues, ms): The start panics. An invalid literal is a compile error.
"""

_MAX_CONCURRENCY: Final = 10_000
"""The `concurrency:` of `Node.map`, which is the number of items that each node runs at once.

Limit (clusters, items): The call panics. An invalid literal is a compile error.
"""

RANGES: Final = {
    "priority": (0, _MAX_PRIORITY),
    "delay": (0, _MAX_DELAY),
    "concurrency": (1, _MAX_CONCURRENCY),
}
"""The least and the greatest value of each integer option."""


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
