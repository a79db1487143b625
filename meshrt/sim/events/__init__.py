"""Observation of the runtime: the events of the trace, and the boundaries for faults.

The listeners use these interfaces of the runtime, and record these kinds of events:

    message_events   `interception.set_observer`: `message`, and `on` for `Sim.on`
    node_events      `NodeInstrument`, `transport.ON_SEND`: `send`, `arrival`, `peer`,
                     `publication`, `name` for a global name, and `key` for a move
    process_events   `ProcessObserver`, `CallObserver`: `failure` for a local call, and `timeout`
                     for `receive … after`
    key_events       `sharding.driver.PARTS`: `key` for a start or an exit, and `message`
    entity_events    `EntityInstrument`: `turn` when a handler has run, `commit` when the store
                     has confirmed it, and `lease`
    step_events      `WorkflowInstrument`: `step`, and `run` when another incarnation resumes a run
    sql_events       the simulated database: `sql`
    commit_events    the simulated database: a commit whose result has not arrived yet
    call_cycles      `cycle` when calls wait for each other
    fast_paths       the same events for the sends and calls that bypass the usual hooks
    boundary_hooks   `EntityInstrument`, `functions.WRAPPERS`: `file`

`workflow_events` and `watch_events` decode values, and `recording` has shared helpers. Any listener
may also record `lost` and `failure`. The rest of the simulator records `start`, `exit`, `fault`,
`clock`, `note`, `output` and `panic`.

Sends, spawns and local calls are too fast even for a test of a list of listeners. Their functions
are wrapped when they are defined, and only if a listener exists by then.
"""
