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
* The start of the runtime, which waits for the top-level `let`s and for the node.
* Retries of a join that is refused or waits for the node, every half heartbeat, and of the record
  of a schema, where each failure is another member's success.
* Retries of a stored message whose failure cannot be recorded either, each of which takes at least
  the lease time, and of an entity whose fetch fails, in each later pass.
* Items for other nodes, which do not wait for the connection's send buffer.

These bounds have no constant of their own:

* A handler's call waits for the commit of its entity's earlier turns within the call timeout and
  the turn timeout. A queued call does not start after its timeout. A query has its caller's.
* A pin lasts until the turn is committed, or the old owner is evicted.
* A failure of the store's connection, or a refused join, ends the wait of a contender.
* The writer's delay grows from 10 ms to the heartbeat, and the driver restarts after a heartbeat.
  Closing the store may take 1 s.
* A load or a fetch with a `StoreFailure` is halved down to one entity. Each rollback removes the
  turn that caused it, so the later turns are repeated only finitely often.
* A commit sends at most `inbox.FETCH_LIMIT` notices to a node, and has at most one claim or release
  for each shard and lease.
"""
