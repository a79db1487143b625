"""A node of a test: `python -m meshc.pytest_plugin.node_main PROJECT NAME`, with the cookie on
standard input.

It does what other nodes ask of the project until standard input ends."""

from __future__ import annotations

import sys

from meshc.importer import install
from meshrt.process import Suspending
from meshrt.python import run
from meshrt.python.inbound_calls import in_process
from meshrt.std import node


def serve(name: str, cookie: str) -> None:
    """Be a node of that name until nobody needs it."""
    code = in_process(lambda result: result, Suspending(node.start), name, cookie)
    if code:
        sys.exit(f"Node.start({name}) gave {code}")
    print(in_process(lambda result: result, node.self_name), flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    install(sys.argv[1])
    run(serve, sys.argv[2], sys.stdin.readline().strip())
