"""Only `meshrt.system.settings` reads the environment variables that Mesh interprets."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
SETTINGS = "meshrt/system/settings.py"

USERS_OF_THE_ENVIRONMENT = {
    "meshc/tools/testing/sim_client.py": "passes it to the simulator",
    "meshc/pytest_plugin/members.py": "passes it to the nodes of a test",
    "meshc/tools/packages/git.py": "passes it to git",
    "meshc/tools/packages/pip.py": "passes it to pip",
    "meshrt/python/calls/django_support.py": "names the settings module of Django",
    "meshrt/python/workers/driver.py": "passes it to a new worker",
    "meshrt/python/workers/resources.py": "sets the thread counts of numerical libraries",
    "meshrt/python/workers/serving.py": "adopts that of the node",
    "meshrt/sim/world/clocks.py": "sets the time zone",
    "meshrt/sim/world/environment.py": "replaces it for each machine",
    "meshrt/system/redaction.py": "hides the values of secret variables",
    "meshrt/std/env.py": "reads the program's own variables",
}

ACCESSORS = {"environ", "environb", "getenv", "getenvb", "putenv", "unsetenv"}


def violations(source: str) -> Iterator[str]:
    """Yield `environment` for each access to it, and each string that is a `MESH_` name."""
    if not re.search(r"MESH_|environb?\b|(get|put|unset)env", source):
        return
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.Attribute(ast.Name("os"), name) | ast.alias(name) if name in ACCESSORS:
                yield "environment"
            case ast.Constant(str(text)) if re.fullmatch(r"MESH_\w*", text):
                yield text


@pytest.mark.slow
def test_no_other_module_names_a_variable_or_reads_the_environment() -> None:
    actual = {
        (str(path.relative_to(ROOT)), violation)
        for package in ("meshc", "meshrt")
        for path in (ROOT / package).rglob("*.py")
        if path != ROOT / SETTINGS
        for violation in violations(path.read_text())
    }
    assert actual == {(path, "environment") for path in USERS_OF_THE_ENVIRONMENT}


def test_scanner_finds_each_form_of_access() -> None:
    for source in "os.environ.pop(name)", "os.getenv(name)", "from os import environ":
        assert [*violations(source)] == ["environment"]
    assert [*violations('variables.get(f"MESH_TLS_{name}")')] == ["MESH_TLS_"]
    assert [*violations('print("Set MESH_STORE")')] == []
