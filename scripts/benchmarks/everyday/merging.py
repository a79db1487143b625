"""Conversion of a project into one module without `pub`, to measure the cost of modules.

The conversion is textual. It expects that all names of the project are distinct, and that no name
is qualified by its module.
"""

import re
from pathlib import Path

_IMPORT = re.compile(r"^(from \S+ )?import .*\n", re.MULTILINE)
# The benchmark calls `run`, so that function stays public.
_PUB = re.compile(r"^pub (?!fn run\()", re.MULTILINE)


def merged(project: Path) -> str:
    """Return the source of a single module with all definitions of `project`."""
    source = "\n".join(path.read_text() for path in sorted(project.glob("*.mpl")))
    return _PUB.sub("", _IMPORT.sub("", source))
