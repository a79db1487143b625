"""Clustered work: `@cluster` functions, clustered routes and the `Continuity` module.

docs/how-to/cluster.md describes the guarantees.

    record         the replicated record of one unit of work
    event_log      recent events, for operators
    state_machine  replication and failover, without I/O or a clock
    workers        the processes that run the work
    driver         the process that carries out the effects of the state machine
    http_codec     serialization of HTTP requests and responses
    routes         `HTTP.clustered`
    startup        work that starts when `main` has returned
    status         status views for programs and operators
    api            the implementation of `Continuity`
"""
