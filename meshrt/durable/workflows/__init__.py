"""Durable workflows: functions that continue after a crash, by replaying a journal.

    rules        the state machines, without I/O
    definition   the functions by which generated code defines workflows and steps
    registry     the workflows and steps of the program
    api          the implementation of the `Workflow` module
    python       the handles through which Python code uses runs and signals
    transactional_start  the start of a run in the transaction of a Python caller
    client       requests to runs, from any process
    gateway      the same requests from the clients of a cluster, through a node
    listing      the lists and counts of runs that programs request
    streams      the implementation of `Workflow.emit` and `Workflow.read`
    emitter      the buffer for the values that an attempt emits
    reader       the reads of a stream's rows
    outcomes     the results of `Workflow.await` and `Workflow.status`
    execution    one pass through a body: replay, cancellation and compensation
    attempt      the operations that follow the replay, and their commits
    steps        the process of a running step, and the fakes of tests
    step_context the run and the idempotency key of a running step
    step_tracebacks  the Python tracebacks of a running step
    transaction_steps  `Workflow.transaction`
    live_steps   the attempts that execute on this node, also after their processes have exited
    executor     the process that runs the attempts of one run
    dispatcher   the choice of the runs that this node executes
    roles        the steps that this node may run
    hosts        the members that have a workflow, and the workflows that are absent
    records      the entity types that store runs
    limiters     the entity type that enforces the limits of steps
    pages        the rows of a list that is too long for the state of a run
    schedules    the entity type that starts the runs of cron schedules
    named_schedules  the entity type of the schedules that programs create
    schedule_list  the reading of those schedules from the store
    schedule_api the functions for those schedules, also for clients
    queries      the searches for runs, and the reading of journals
    evidence     the rows of runs, for the check of a build against the store
    admission    the refusal of a build that cannot replay the unfinished runs
    patches      the history of patches, which a replay needs
    expiry       the deletion of finished runs
    revisits     the search for the runs that a deployment lets continue
    metrics      the census of the unfinished runs
    logs         the names of runs in logs and crash reports, and the log of their failures
    instrument   the events to which tracing and the simulator listen
    spans        the spans of runs, steps and waits
    admin        the operations of `meshc workflows` and of the dashboard

docs/internals/workflows.md describes the design.
"""
