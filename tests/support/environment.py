"""Replacement of the environment variables in the test's own OS process."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch


@contextmanager
def only_variables(**variables: str) -> Iterator[None]:
    """Make `variables` the whole of `os.environ` in a `with` block, as the simulator does."""
    with patch.object(os, "environ", variables):
        yield
