"""Installation of `[python] requires` into the environment that runs meshc."""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from importlib.util import find_spec
from typing import IO

from packaging.requirements import InvalidRequirement, Requirement

from meshc.manifest.schema import Manifest
from meshc.tools.packages.programs import search_path


def requirements_of(manifest: Manifest, *, is_dependency: bool) -> tuple[str, ...]:
    """Return the Python requirements of a manifest, after validating them against PEP 508.

    Raises ProjectError for any other text, which pip could take for an option or a path. Only the
    project itself may specify a URL: a dependency could use one to replace the project's packages.
    """
    for index, text in enumerate(manifest.requires):
        place = "python", "requires", str(index)
        try:
            url = Requirement(text).url
        except InvalidRequirement:
            raise manifest.error_at(
                place,
                f"`{text}` is not a Python requirement",
                "options and paths are not allowed",
                "write a name and a version, such as `numpy>=2`; set PIP_INDEX_URL to use "
                "another index",
            ) from None
        if url is not None and is_dependency:
            raise manifest.error_at(
                place,
                f"the package `{manifest.name}` requires a Python package from a URL",
                "only the project's own manifest may specify a URL",
                "require the package by name here, and specify the URL in the project's manifest",
            )
    return manifest.requires


def install_requirements(requirements: Sequence[str], show: Callable[[str], None]) -> bool:
    """Install validated requirements with pip, or with uv if pip is missing. Return success.

    `show` receives each line of the installer's output, and must escape and redact it. pip prints
    the decoded path of a URL, so a requirement can make it print any control character.
    """
    path = search_path()
    uv = shutil.which("uv", path=path)
    if find_spec("pip") is None and uv is not None:
        command = [uv, "pip", "install", "--python", sys.executable]
    else:
        command = [sys.executable, "-P", "-m", "pip", "install", "--disable-pip-version-check"]
    # In the project's directory, uv would read `uv.toml`, and pip would take the valid package name
    # `x.zip` for a file.
    with subprocess.Popen(
        [*command, "--", *requirements],
        bufsize=0,
        cwd=os.sep,
        env=os.environ | {"PATH": path},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    ) as process:
        assert process.stdout is not None
        for line in _lines(process.stdout):
            show(os.fsdecode(line).rstrip())
    return process.returncode == 0


def _lines(output: IO[bytes]) -> Iterator[bytes]:
    """Yield the lines of an unbuffered pipe as they arrive."""
    rest = b""
    while chunk := output.read(65536):
        *lines, rest = (rest + chunk).split(b"\n")
        yield from lines
        # pip waits after a prompt such as "User for example.org: ", which has no newline.
        if rest.endswith(b": "):
            yield rest
            rest = b""
    if rest:
        yield rest
