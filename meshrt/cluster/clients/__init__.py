"""Clients: programs that call a cluster through one of its nodes, and host nothing.

    client   the code that runs in a client
    gateway  the code that serves clients on a node, and checks their tokens

The handshake proves a token, so its format is in `meshrt.cluster.wire.tokens`.
docs/internals/clients.md describes the design.

Each wait, retry and queue has its bound beside its constant. Connection attempts have no limit. A
client does not limit its open requests either, because each caller has only one.
"""
