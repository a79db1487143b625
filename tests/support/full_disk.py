"""Write failures like those of a full disk."""

import resource
import sys
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def file_size_limit(size: int) -> Iterator[None]:
    """Make this process's writes fail with "File too large" after the first `size` bytes."""
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    # An import in the block would leave a truncated `.pyc` file, which breaks every later import.
    setting, sys.dont_write_bytecode = sys.dont_write_bytecode, True
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, limits[1]))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
        sys.dont_write_bytecode = setting
