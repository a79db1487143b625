"""The entry point of a test cluster's member node.

Usage: `python -m meshc.pytest_plugin.node_main PROJECT NAME`, with the cookie on stdin. The node
serves requests from other nodes until stdin is closed.
"""

from __future__ import annotations

import sys

from meshc.importer import install
from meshrt.process import Suspending
from meshrt.python import run
from meshrt.python.inbound_calls import in_process
from meshrt.std import node


def serve(name: str, cookie: str) -> None:
    """Start the node, print its name, and block until stdin is closed."""
    code = in_process(lambda result: result, Suspending(node.start), name, cookie)
    if code:
        sys.exit(f"Node.start({name}) returned {code}")
    print(in_process(lambda result: result, node.self_name), flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    install(sys.argv[1])
    run(serve, sys.argv[2], sys.stdin.readline().strip())
