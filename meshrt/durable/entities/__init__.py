"""Durable entities: services that are addressed by key and keep their state in a store.

    interface      the only package that workflows and continuity import
    rules          the state machines, without I/O
    pages          the division of a large state into rows, without I/O
    schemas        the check of a build against the store
    admin          the operations of `meshc entities` and `meshc store verify`
    definition     entity types, and the client functions that generated code calls
    gateway        the calls that a node makes for its clients
    client_check   the check of a client's call against the members' builds
    errors         the panic of a failed call
    runtime        starts and stops the program's driver
    driver         runs the rules on Trio and the scheduler
    lease_driver   runs the bodies of leases
    singleton_leases  the leases under which singletons run
    member_jobs    runs the jobs that outlast stalls and outages
    writer         the sequence of store operations
    query_batches  the reads that several processes share
    admission      the steps that a member passes before it hosts its types
    database       `Entity.database()`, the read-only pool for queries
    view_waits     the wait of its queries for a view that is being filled
    views          the creation, fill, publication and removal of views
    watches        the long polls that evaluate watches
    backlog        the count of the stored messages
    metrics        the metrics of a member
    memory         the sizes of the active states
    observation    the entities that `meshc observe` finds and ranks
    spans          the tracing of calls
    testing        `Entity.advance` and `Entity.restart`

docs/internals/entities.md describes the design.

Each wait, retry and queue has its bound beside its constant. These have no bound of their own:

* Waits of a stored message, for earlier turns, room, a load, a pin or the quarantine. Each turn
  ahead of it has the turn timeout. A held cast waits until the failed cast succeeds or is
  discarded.
* Waits of a finished turn for the end of an outage, of a paged state for room, and of a member for
  its admission. The callers have their timeouts.
* Waits of a contender for a lease, of a release for the body's threads, and of a view for the
  members that oppose it.
* Waits of a leave for its `before_leave` hooks, which limit themselves, and of the program's exit
  while stored casts keep arriving. An outage or a shutdown ends the latter.
* Retries of the writer's operations, of claims and releases, of failed messages, of the upkeep of
  views, of dialling a member, and of the driver after an internal error. Their delays are bounded.
* Open calls, parked requests, queries and contenders, of which each calling process has one. Only
  the disk limits stored messages, journals and retained requests.
"""
