"""The entry point of a test cluster's member node.

Usage: `python -m meshc.pytest_plugin.node_main PROJECT NAME SETUP`. `SETUP` is the name of a
function to call, or empty. The first line of stdin has the cookie and the names of the other nodes.
The node serves requests until stdin is closed.
"""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from typing import TextIO

from meshc.importer import install
from meshrt.process import Suspending
from meshrt.python import run
from meshrt.python.inbound_calls import in_process
from meshrt.std import node


def serve(name: str, setup: Callable[[], object], report: TextIO, cookie: str, *peers: str) -> None:
    """Start the node, call `setup`, print the node's name, and block until stdin is closed."""
    if code := in_process(lambda result: result, Suspending(node.start), name, cookie):
        sys.exit(f"Node.start({name}) returned {code}")
    for peer in peers:
        if code := in_process(lambda result: result, Suspending(node.connect), peer):
            sys.exit(f"Node.connect({peer}) returned {code}")
    setup()
    print(in_process(lambda result: result, node.self_name), file=report, flush=True)
    sys.stdin.read()


def main(project: str, name: str, setup: str) -> None:
    """Load the project, and serve."""
    # The test reads only the node's name from the pipe, so the project's output goes to stderr.
    with open(os.dup(1), "w", encoding="utf-8") as report:
        os.dup2(2, 1)
        package = install(project)
        if setup and not callable(getattr(package, setup, None)):
            sys.exit(f"the entry module of {project} has no `pub fn {setup}`")
        function = getattr(package, setup) if setup else lambda: None
        # The line is empty if the test has given up, because another node failed to start.
        if words := sys.stdin.readline().split():
            run(serve, name, function, report, *words)


if __name__ == "__main__":
    main(*sys.argv[1:])
