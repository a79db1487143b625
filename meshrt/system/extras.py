"""The advice for a missing optional package."""

import sys
lazy import shlex


def install_command(extra: str) -> str:
    """Return the shell command that adds an extra of `pyproject.toml` to this installation.

    The command names the running interpreter. The `pip` of another environment would look for Mesh
    on PyPI, where the project does not own its name.
    """
    return f"{shlex.quote(sys.executable)} -m pip install 'mesh-lang-py[{extra}]'"
