"""The execution of one run.

executor         the process that runs the attempts of one run
execution        one pass through a body: replay, cancellation and compensation
attempt          the operations that follow the replay, and their commits
patches          the history of patches, which a replay needs
outcomes         the results of `Workflow.await` and `Workflow.status`
steps            the process of a running step, and the fakes of tests
step_context     the run and the idempotency key of a running step
step_tracebacks  the Python tracebacks of a running step
live_steps       the attempts that execute on this node, also after their processes have exited
emitter          the buffer for the values that an attempt emits
logs             the names of runs in logs and crash reports, and the log of their failures
instrument       the events to which tracing and the simulator listen
"""
