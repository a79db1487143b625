"""A Python host inside the OS process of the tests."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from meshrt import values
from meshrt.cluster.remote.sharding_interface import KEYS_OF
from meshrt.cluster.sharding.services import SERVICES
from meshrt.durable.entities import runtime
from meshrt.durable.schema.registry import SCHEMA_TEXTS
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.process.api import FUNCTIONS
from meshrt.python import stop
from meshrt.system.loading.loader import install
from meshrt.system.run_mode import RUN_MODE


@contextmanager
def python_host(directory: Path) -> Iterator[None]:
    """Act as a new Python program in `directory`, which has no store. Forget its project after."""
    emptied: list[dict[Any, Any]] = [runtime.TYPES, WORKFLOWS, SCHEMA_TEXTS, FUNCTIONS]
    emptied += [SERVICES, KEYS_OF]
    saved = [(registry, dict(registry)) for registry in (values.TYPES, *emptied)]
    for registry in emptied:
        registry.clear()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_CACHE_HOME", str(directory / "cache"))
        patch.delenv("MESH_STORE", raising=False)
        patch.setattr(RUN_MODE, "is_standalone", False)
        patch.setattr(RUN_MODE, "is_hosted", False)
        patch.setattr(sys, "path", list(sys.path))
        patch.chdir(directory)
        try:
            yield
        finally:
            stop()
            sys.meta_path.remove(install({}))
            for registry in emptied:
                registry.clear()
            for registry, entries in saved:
                registry.update(entries)
