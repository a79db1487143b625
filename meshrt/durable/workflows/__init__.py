"""Durable workflows: functions that continue after a crash, by replaying a journal.

    rules         the state machines, without I/O
    registry      the workflows and steps of the program
    client        requests to runs, from any process
    hosts         the members that have a workflow, and the workflows that are absent
    storage       the reading of runs, journals and streams
    engine        the execution of one run
    monitoring    metrics and spans
    admin         the operations of `meshc workflows` and of the dashboard
    deployment    the check of a new build against the unfinished runs
    scheduling    the choice of the runs that this node executes
    entity_types  the entities that store runs, limits and schedules
    operations    the implementation of the `Workflow` module, also for clients
    python        the handles through which Python code uses runs and signals
    definition    the functions by which generated code defines workflows and steps

docs/internals/workflows.md describes the design.

Each wait and retry has its bound beside its constant. These have no bound of their own:

* The wait of a run for a permit. Audits find the holders that no longer exist.
* The wait of a run for a node with its role. Its status and the log name the role.
* The wait of a parent for a cancelled child. Its status names the child, and a forced cancellation
  ends the wait.
* Retries of an advance, of a read, of the commit of emitted values, and of a body's request to an
  unavailable entity. Their delays are bounded.
* `Workflow.await` and the read of a stream, which have their caller's timeout.
"""
