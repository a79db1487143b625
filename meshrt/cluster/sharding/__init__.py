"""Sharded services: one in-memory process for each key in a cluster, without a store.

    protocol         the owner of each shard, and the order of entries during a move, without I/O
    services         the sharded services that the program defines
    operation_codec  the form of operations between nodes
    router           operations from this node to the owners of their keys, and their replies
    key_monitors     monitors that follow a key when it moves
    callers          the way back from a key to the senders of its entries
    memberships      the groups of keys, and the delivery of publications
    images           the state and the resources of a key, as a value that can be sent
    migration        the removal of resources from one process, and their creation in another
    recovery         the linked processes of a key, and the backoff of `resume`
    trial            the readiness of a new node, and the return of its keys
    instance         dormant and blocked keys, which have no process
    stand_in         handlers that decide in the key's process whether a request runs
    delayed_casts    the casts with `after:` that wait in a key
    finished_ids     the values of `id:` that a key has handled, with their replies
    request_ids      all ids of a key, with those of the calls that await a later reply
    stopped_ids      the ids of keys that were deleted, or have stopped when idle
    key_server       the process of a key
    watches          the polls that wait in a key for a change of its state
    request_options  the effect of `id:` and `after:` on a request
    idle_keys        the sweeps that stop idle keys, and those that have never changed
    samples          the copies of keys with which a new node tests its build
    instances        the keys of one service on this node, and the effect of each entry
    pids             the operations on the pids of keys
    transfer         slots as messages, and the flow control of a move
    moves            the confirmation of moves, and their repetition after a lost connection
    estimate         the size of a step, and the time that a stop would take
    admission        the wait of a new node until it is connected to all members
    renames          the refusal of a build that has renamed a service without `@stored`
    background_work  the processes and timers that still work for keys in a stop
    departure        the graceful stop
    metrics          the figures of a scrape
    observation      the keys that `meshc observe` finds and ranks
    spans            the spans of calls, and the trace context of requests
    driver           the events of the node, and the progress of the rounds
    definition       the interface for generated code

docs/internals/sharding.md describes the design.
"""
