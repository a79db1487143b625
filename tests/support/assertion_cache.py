"""Parallel rewriting of assertions, for the first run in a checkout.

pytest rewrites the assertions of a test module when it imports it, and caches the result. That
takes several seconds for the whole suite. All xdist workers collect the modules in the same order,
so each of them would do all of this work.
"""

import os
import sys
from contextlib import suppress

import pytest
from _pytest.assertion import rewrite

from tests.support import tiers


def fill_share(config: pytest.Config) -> None:
    """Rewrite and cache this xdist worker's share of the test modules, without importing them."""
    worker = os.environ.get("PYTEST_XDIST_WORKER")
    if worker is None or not hasattr(config, "workerinput") or sys.dont_write_bytecode:
        return
    directories = [config.invocation_params.dir / argument for argument in config.args]
    paths = sorted(path for directory in directories for path in directory.glob("**/test_*.py"))
    paths = [path for path in paths if not tiers.excludes(path)]
    state = config.stash[rewrite.assertstate_key]
    for path in paths[int(worker.removeprefix("gw")) :: config.workerinput["workercount"]]:
        cached = rewrite.get_cache_dir(path) / (path.stem + rewrite.PYC_TAIL)
        if rewrite.try_makedirs(cached.parent) and not cached.exists():
            # The collection reports a syntax error.
            with suppress(SyntaxError):
                source_hash, code = rewrite._rewrite_test(path, config)
                rewrite._write_pyc(state, code, source_hash, cached)
