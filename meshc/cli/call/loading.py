"""The loading of a project into a command that acts for its clients."""

from importlib import import_module
from types import CodeType

from meshrt.system.loading.loader import install


def load_program(codes: dict[str, CodeType]) -> None:
    """Import the modules of a build for a Python host, which evaluates no `let` when it loads."""
    install(codes)
    for name in codes:
        import_module(name)
