"""Whether greenlets may be switched at this point.

Where calls of C code are nearly as deep as the interpreter allows (10,000), what is dropped is not
freed at once but kept for later. From Python 3.13 on, greenlet (3.5.6) frees it a second time when
it is left and entered in between, which ends the interpreter.
"""

from __future__ import annotations

import sys
from typing import Any, Final

# Within 50 calls of the limit things are kept. They are freed when 100 are left again.
_CALLS: Final = 110 if sys.version_info >= (3, 13) else 0


def _nested(depth: int) -> Any:
    classes: Any = int
    for _ in range(depth):
        classes = (classes,)
    return classes


_CLASSES: Final = _nested(_CALLS)


def may_switch() -> bool:
    """Whether enough calls of C code are left."""
    if _CALLS:
        try:
            # Takes a call for each tuple. The list is dropped behind it, which frees what was kept.
            isinstance([], _CLASSES)
        except RecursionError:
            return False
    return True
