"""Sharded services: one in-memory process for each key in a cluster, without a store.

    protocol      the owner of each shard, and the order of requests during a move, without I/O
    services      the sharded services that the program defines
    router        calls and casts from this node to the owners of their keys
    key_monitors  monitors that follow a key when it moves
    migration     the state and the resources of a process, as a value that can be sent
    instances     the processes of the keys on this node
    transfer      slots as messages, and the flow control of a move
    metrics       the figures of a scrape
    spans         the spans of calls, and the trace context of requests
    driver        the events of the node, and the graceful stop
    definition    the interface for generated code

docs/internals/sharding.md describes the design.
"""
