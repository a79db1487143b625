"""Distribution: the program as a node of a cluster, or as its client.

    terms      the format of Mesh values between nodes and in the store
    wire       authenticated connections that carry messages over TLS
    state      the cluster's state machine, without I/O
    remote     pids, messages, calls and groups between the processes of different nodes
    clients    programs that call the cluster without joining it, their gateways and their tokens
    formation  the configuration of a node, and the discovery of its peers
    admin      the queries of `meshc`, and the cluster's metrics
    node       the running node, which connects all of these on Trio
    placement  rendezvous hashing of keys to nodes
    watches    values that a key computes, and that other processes follow
    sharding   services with one process for each key
    singleton  processes that run on one node at a time
    launcher   several nodes on one machine
    repl       the sessions of `meshc repl`

docs/internals/cluster.md describes the design.

A node's *creation* is the number that identifies its incarnation. To *dial* is to open an outgoing
connection.
"""
