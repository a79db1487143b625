"""Clustered work: `@cluster` functions, clustered routes and the `Continuity` module.

docs/reference/compatibility.md describes the guarantees.

    event_log   recent events, for operators
    http_codec  serialization of HTTP requests and responses
    routes      `HTTP.clustered`, which needs no store
    record      the record of one unit of work and its rules, without I/O
    entity      the entity that stores a record
    runs        the workflows that run `@cluster` functions
    held_keys   the keys whose submitters do the work themselves
    api         the implementation of `Continuity`, and the submission of startup functions

The package has no protocol and no executor of its own. It builds on entities, workflows and
`Node.call`. The compiler checks the route wrappers (`meshc.types.expressions.clustered_routes`),
and each module declares its work and its routes (`meshrt.process.cluster_functions`).
"""
