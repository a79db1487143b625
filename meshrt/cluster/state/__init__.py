"""The cluster state machine, which turns messages, disconnections and time into effects.

It performs no I/O.

    cluster                          the state of a node, composed of the other modules
    effects                          the effects that the driver carries out
    settings                         timeouts and options
    session                          the life cycle of the connection to one peer
    membership                       formation of the full mesh
    joins                            the wait of a new peer for that mesh
    partial_partitions               the choice of peers to drop if the mesh is incomplete
    heartbeat                        heartbeats and failure detection
    suspected_peers                  peers that are unresponsive but not yet considered down
    duplicate_nodes                  conflicts between two nodes with the same name
    links, session_links             remote links and monitors
    node_monitors                    monitors of nodes
    spawns, calls, status_requests   requests that wait for a reply
    timeouts                         the deadlines of requests
    name_registration, name_ballots  registration of global names
    name_forwarding                  forwarding of name requests to the owning node
    name_table, name_locks           the table of global names, and the locks on them
"""
