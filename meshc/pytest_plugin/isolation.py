"""The separation of a test from the cluster that the application connects to."""

import warnings
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from meshrt.cluster.clients.client.current import HOST_CLIENT
from meshrt.system import settings
from meshrt.system.connect_policy import CONNECT_POLICY, Mode
from meshrt.system.settings import CONNECT

# No name in this domain resolves (RFC 6761).
_NO_CLUSTER = "mesh-test.invalid:4370"


def check_settings() -> None:
    """Fail the running test if a setting is invalid, and warn of unknown ones."""
    try:
        unknown = settings.check()
    except settings.InvalidSetting as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None
    for text in unknown:
        warnings.warn(pytest.PytestWarning(text), stacklevel=1)


@contextmanager
def isolated(mode: Mode) -> Iterator[None]:
    """Set aside the program's client and its address, and use the connect policy `mode`."""
    clients = dict(HOST_CLIENT)
    HOST_CLIENT.clear()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(CONNECT_POLICY, "mode", mode)
        # Subprocesses inherit the variable, and the application may require that it is set.
        if CONNECT.is_set():
            patch.setenv(CONNECT.name, _NO_CLUSTER)
        try:
            yield
        finally:
            HOST_CLIENT.clear()
            HOST_CLIENT.update(clients)
