"""The entry point of a test cluster's member node.

Usage: `python -m meshc.pytest_plugin.node_main PROJECT NAME SETUP`. `SETUP` is the name of a
function to call, or empty. The first line of stdin has the cookie and the names of the other nodes.
The node prints one JSON object, with its `name` or an `error`. It then serves requests until
stdin is closed.
"""

import json
import os
import sys
from collections.abc import Callable
from inspect import isfunction, signature
from types import ModuleType
from typing import TextIO

from meshc.importer import install
from meshc.modules.naming import ENTRY
from meshrt.process.api import Suspending
from meshrt.python import MeshError, run
from meshrt.python.hosting.inbound_calls import in_process
from meshrt.std import node


class StartFailed(Exception):
    """The node cannot start. The message says why."""


def serve(name: str, setup: Callable[[], object], report: TextIO, cookie: str, *peers: str) -> None:
    """Start the node, call `setup`, print the node's name, and block until stdin is closed."""
    if code := in_process(lambda result: result, Suspending(node.start), name, cookie):
        raise StartFailed(f"Node.start({name}) returned {code}")
    for peer in peers:
        if code := in_process(lambda result: result, Suspending(node.connect), peer):
            raise StartFailed(f"Node.connect({peer}) returned {code}")
    setup()
    print(
        json.dumps({"name": in_process(lambda result: result, node.self_name)}),
        file=report,
        flush=True,
    )
    sys.stdin.read()


def find_setup(package: ModuleType, name: str) -> Callable[[], object]:
    """Return the `pub fn` called `name`, which may start with a module in Mesh or Python spelling.

    A name without a module prefers the entry module. Raises `StartFailed`.
    """
    qualifier, _, last = name.rpartition(".")
    functions: dict[str, Callable[[], object]] = {}
    for path, module in list(sys.modules.items()):
        root, _, place = path.partition(".")
        if root == package.__name__ and place.partition(".")[0] != "aio":
            function = vars(module).get(last)
            if isfunction(function) and function.__module__ == path:
                functions[place or ENTRY] = function
    matches = [place for place in functions if _folded(place) == _folded(qualifier or ENTRY)]
    if not (matches or qualifier):
        matches = sorted(functions)
    if not matches:
        raise StartFailed(f"the project has no `pub fn {name}` for `setup`")
    if len(matches) > 1:
        listing = ", ".join(f"{place}.{last}" for place in matches)
        raise StartFailed(f"the `setup` function `{name}` is ambiguous. Use one of: {listing}")
    if signature(functions[matches[0]]).parameters:
        raise StartFailed(f"the `setup` function `{name}` must have no parameters")
    return functions[matches[0]]


def _folded(module: str) -> str:
    """Return the same string for `Pricing.TaxRate` and `pricing.tax_rate`."""
    return module.replace("_", "").lower()


def main(project: str, name: str, setup: str) -> None:
    """Load the project, and serve."""
    # The test reads only the report from the pipe, so the project's output goes to stderr.
    with open(os.dup(1), "w", encoding="utf-8") as report:
        os.dup2(2, 1)
        try:
            package = install(project)
            function = find_setup(package, setup) if setup else lambda: None
            # The line is empty if the test has given up, because another node failed to start.
            if words := sys.stdin.readline().split():
                run(serve, name, function, report, *words)
        except Exception as error:
            reason = (
                f"`{setup}` returned an error: {error}"
                if isinstance(error, MeshError)
                else str(error)
            )
            print(json.dumps({"error": reason}), file=report, flush=True)
            sys.exit(1)


if __name__ == "__main__":
    main(*sys.argv[1:])
