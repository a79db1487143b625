"""`Workflow`: the runs of `@workflow` functions, and the operations of their bodies."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any, NoReturn

from meshrt.library.functions import mesh
from meshrt.values.preemption_marks import preemptible_passthrough
lazy from meshrt.durable.workflows.operations import (
    api,
    listing,
    schedule_api,
    streams,
    transaction_steps,
)
lazy from meshrt.process.api import Process
lazy from meshrt.values.structs.workflows import Run, Signal, Stream


@mesh("Workflow.start", "(String, F) -> Run<T>", suspends=True)
def start(
    me: Process, id: str, workflow: Any, *arguments: Any, **options: Any
) -> Generator[Any, Any, Any]:
    """Start the run `id` of a `@workflow` function, and return as soon as the run is stored.

    The workflow's arguments follow its name, as with `spawn`. If the workflow already has a run
    with this id, the call returns that run, and panics if its arguments differ. In the handler of
    an entity, the start is committed with the turn. In the body of a workflow, it starts a child
    run, which is cancelled with its parent. A run that starts one child twice is blocked.

    Options follow the arguments. `priority:` is from 0 to 1000000, and lower numbers go first. The
    default is 5, or the priority of the parent. `delay:` postpones the body by that many
    milliseconds. `tags:` is a `Map<String, String>` of at most 16 labels, by which the run can be
    found. A run keeps the options of its first start.

    Example: let run = Workflow.start("order-1", checkout, 450)
    """
    return (yield from api.start(me, id, workflow, *arguments, **options))


@mesh("Workflow.handle", "(String, F) -> Run<T>", process=True)
def handle(id: str, workflow: Any) -> Any:
    """Return a reference to the run `id` of a `@workflow` function, without starting it.

    The run does not have to exist. The reference can be sent to other nodes and stored.

    Example: let run = Workflow.handle("order-1", checkout)
    """
    return api.handle(id, workflow)


@mesh("Workflow.await", "(Run<T>, Int) -> Result<T, WorkflowError>", suspends=True)
def await_run(me: Process, run: Run, ms: int) -> Generator[Any, Any, Any]:
    """Wait up to `ms` milliseconds for the result of a run, on any node.

    The errors are `Timeout`, `NotFound`, `Cancelled` and `Blocked(reason)`. A timeout does not
    affect the run. If the workflow returns `Err(e)`, the result is `Ok(Err(e))`. Write `:infinity`
    in place of `ms` to wait without a timeout.

    Example: Workflow.await(Workflow.start("order-1", checkout, 450), 5000)  # => Ok("paid 450")
    """
    return (yield from api.await_run(me, run, ms))


@mesh("Workflow.status", "(Run<T>) -> Result<RunStatus, WorkflowError>", suspends=True)
def status(me: Process, run: Run) -> Generator[Any, Any, Any]:
    """Return the status of a run, or `Err(NotFound)`. The call never waits for a step.

    The field `state` is `Queued`, `Running`, `Waiting`, `Blocked`, `Completed` or `Cancelled`.
    `operation` names the current operation, `attempts` counts its attempts, and `error` is the last
    error or `""`, even if a retry has since succeeded. `failed` is `true` if the run has completed
    with `Err`, which `error` then describes.

    Example: Workflow.status(run).map(fn status -> status.state end)  # => Ok(Waiting)
    """
    return (yield from api.status(me, run))


@mesh("Workflow.signal", "(Run<T>, Signal<S>, S) -> ()", suspends=True, options=("id",))
def signal(
    me: Process, run: Run, signal: Signal, value: Any, id: str | None = None
) -> Generator[Any, Any]:
    """Send a value to a run, and return when it is stored.

    The run receives the values of a signal in order, each of them once, even if they arrive before
    it waits for them. With the option `id: "text"`, a repeated call with the same id has no effect.
    A value that the run never receives is logged, also if the run had already finished. Panics if
    the run does not exist, or waits for a signal with the same text and another type.

    Example: Workflow.signal(run, approval(), true)
    """
    yield from api.signal(me, run, signal, value, id)


@mesh("Workflow.try_signal", "(Run<T>, Signal<S>, S) -> Bool", suspends=True, options=("id",))
def try_signal(
    me: Process, run: Run, signal: Signal, value: Any, id: str | None = None
) -> Generator[Any, Any, bool]:
    """Send a value like `Workflow.signal`, and return `false` if the run had already finished.

    The check and the send are atomic. After `true`, the run can still finish without receiving the
    value. With the option `id: "text"`, a repeated call returns the first result. The handler of an
    entity cannot call this function. Panics if the run does not exist.

    Example: Workflow.try_signal(run, approval(), true)  # => true
    """
    return (yield from api.try_signal(me, run, signal, value, id))


@mesh("Workflow.cancel", "(Run<T>) -> ()", suspends=True)
def cancel(me: Process, run: Run) -> Generator[Any, Any]:
    """Cancel a run and the runs that it has started, and run their compensations, children first.

    A wait is interrupted at once. A running step finishes first, unless it is `interruptible`. The
    call does not wait for this, so use `Workflow.await` to learn the outcome. Cancelling a finished
    run has no effect. A run that has passed `Workflow.commit` continues, and logs a warning. Panics
    if the run does not exist.

    Example: Workflow.cancel(run)
    """
    yield from api.cancel(me, run)


@mesh("Workflow.try_cancel", "(Run<T>) -> Bool", suspends=True)
def try_cancel(me: Process, run: Run) -> Generator[Any, Any, bool]:
    """Cancel a run like `Workflow.cancel`, and return `false` if it has committed or completed.

    After `true`, the run never passes `Workflow.commit`. It still completes if its body returns
    without another operation. The handler of an entity cannot call this function. Panics if the run
    does not exist.

    Example: Workflow.try_cancel(run)  # => true
    """
    return (yield from api.try_cancel(me, run))


@mesh("Workflow.resume", "(Run<T>) -> ()", suspends=True)
def resume(me: Process, run: Run) -> Generator[Any, Any]:
    """Continue a blocked run, and reset the retries of its step.

    The call does not wait for the outcome. It has no effect on a run that is not blocked. Panics if
    the run does not exist.

    Example: Workflow.resume(run)
    """
    yield from api.resume(me, run)


@mesh("Workflow.runs", "(F, Int) -> List<(String, RunStatus)>", suspends=True)
def runs(
    me: Process,
    workflow: Any,
    limit: int,
    *,
    tags: Any = None,
    state: Any = None,
    failed: bool | None = None,
    after_id: str | None = None,
) -> Generator[Any, Any, Any]:
    """Return the ids and statuses of the first `limit` runs of a workflow, in the order of the ids.

    The options `tags:`, `state:` and `failed:` select the runs that have all these tags, this
    `RunState`, and this value of the flag `failed`. For the next page, pass the last id as
    `after_id:`. A shorter page is the last one. A run that matches during all calls appears exactly
    once.

    Example: let failed = Workflow.runs(checkout, 100, tags: %{"tenant" => "acme"}, failed: true)
    """
    filters = {"tags": tags, "state": state, "failed": failed}
    return (yield from listing.runs(me, workflow, limit, after_id=after_id, **filters))


@mesh("Workflow.count", "(F) -> Int", suspends=True)
def count(
    me: Process, workflow: Any, *, tags: Any = None, state: Any = None, failed: bool | None = None
) -> Generator[Any, Any, Any]:
    """Return the number of runs of a workflow.

    The options `tags:`, `state:` and `failed:` select runs as for `Workflow.runs`. The call takes
    time in proportion to the result.

    Example: Workflow.count(checkout, state: Blocked)  # => 0
    """
    return (yield from listing.count(me, workflow, tags=tags, state=state, failed=failed))


@mesh("Workflow.schedule", "(String, F) -> ()", suspends=True)
def schedule(
    me: Process, name: str, workflow: Any, *arguments: Any, **options: Any
) -> Generator[Any, Any]:
    """Store the schedule `name`, which starts a run of a `@workflow` function at each of its times.

    The workflow's arguments follow its name. The option `cron:` is required, and `zone:` defaults
    to `"UTC"`. `priority:` and `tags:` are as in `Workflow.start`. The id of a run is the name, `/`
    and its time in UTC. After downtime, only the latest missed run starts.

    A repeated call replaces the schedule, and neither repeats nor skips a run. In the handler of an
    entity, the change is committed with the turn. Panics if the expression or the zone is invalid,
    or if the name belongs to another workflow. `Service.attempt` catches that.

    Example: Workflow.schedule("fees", checkout, 450, cron: "0 9 29 2 *", zone: "Asia/Tokyo")
    """
    yield from schedule_api.schedule(me, name, workflow, *arguments, **options)


@mesh("Workflow.unschedule", "(String) -> ()", suspends=True)
def unschedule(me: Process, name: str) -> Generator[Any, Any]:
    """Remove the schedule `name`, if it exists. The runs that it has started continue.

    Example: Workflow.unschedule("fees")
    """
    yield from schedule_api.unschedule(me, name)


@mesh("Workflow.schedules", "(String, Int) -> List<ScheduleInfo>", suspends=True)
def schedules(me: Process, after: str, limit: int) -> Generator[Any, Any, Any]:
    """Return the first `limit` schedules of `Workflow.schedule` whose names follow `after`.

    Pass `""` for the first page, and the last name for the next one. `limit` is at most 500. Each
    item has the fields `name`, `workflow`, `cron`, `zone` and `due`, the time of its next run.

    Example: let names = Workflow.schedules("", 100).map(fn schedule -> schedule.name end)
    """
    return (yield from schedule_api.schedules(me, after, limit))


@mesh("Workflow.receive", "(Signal<T>, Int) -> T?", suspends=True)
def receive(me: Process, signal: Signal, ms: int) -> Generator[Any, Any, Any]:
    """Return the next value of a signal, or `None` if none arrives within `ms` milliseconds.

    Write `:infinity` in place of `ms` to wait without a timeout. The wait continues across
    restarts. A value that arrives after the timeout stays for the next call. Only the body of a
    workflow can call this function.

    Example: let approved = Workflow.receive(approval(), 1000).unwrap_or(false)
    """
    return (yield from api.receive(me, signal, ms))


@mesh("Workflow.emit", "(Stream<T>, T) -> ()", suspends=True)
def emit(me: Process, stream: Stream, value: Any) -> Generator[Any, Any]:
    """Append a value to a stream of the current run, without waiting for its commit.

    The body of a workflow emits each value once, however often it is replayed. If a step runs
    again, readers first receive `Reset(count)` for the values of its previous attempt. A step waits
    while 256 KB of its values are not committed. Panics outside of a workflow's body and its steps.

    Example: Workflow.emit(progress(), "paid")
    """
    yield from streams.emit(me, stream, value)


@mesh(
    "Workflow.read",
    "(Run<R>, Stream<T>, Int, Int) -> Iter<Result<(Int, StreamEvent<T>), WorkflowError>>",
    process=True,
)
def read(run: Run, stream: Stream, after: int, ms: int) -> Any:
    """Follow a stream of a run, and yield each committed event with its offset.

    `after` is the offset of the last event that the caller has seen, or 0. An event is
    `Emitted(value)`, or `Reset(count)` if the `count` values before it are void. The iterator is
    exhausted when the run has completed. Otherwise its last element is an error: `Cancelled`,
    `Blocked(reason)`, `NotFound` for an unknown run or offset, or `Timeout` if the next event takes
    more than `ms` milliseconds. Write `:infinity` in place of `ms` to wait without a timeout.

    Example: for item in Workflow.read(run, progress(), 0, 100) do println("${item}") end
    """
    return streams.read(run, stream, after, ms)


@mesh("Workflow.sleep", "(Int) -> ()", suspends=True)
def sleep(me: Process, ms: int) -> Generator[Any, Any]:
    """Pause the run for `ms` milliseconds.

    The deadline is stored, so a restart neither shortens nor extends the pause. Only the body of a
    workflow can call this function.

    Example: Workflow.sleep(1000)
    """
    yield from api.sleep(me, ms)


@mesh("Workflow.now", "() -> DateTime", suspends=True)
def now(me: Process) -> Generator[Any, Any, Any]:
    """Return the current time, and record it so that a replay returns the same time.

    Only the body of a workflow can call this function.

    Example: let deadline = Workflow.now().add(3, :day)
    """
    return (yield from api.now(me))


@mesh("Workflow.patched", "(String) -> Bool", suspends=True)
def patched(me: Process, name: str) -> Generator[Any, Any, Any]:
    """Return whether the run takes the new path of the code change `name`.

    The result is `false` for a run that had passed this point before the call was deployed, and
    `true` for every other run. Only the body of a workflow can call this function.

    Example: let fee = if Workflow.patched("new-price") do 500 else 450 end
    """
    return (yield from api.patched(me, name))


@mesh("Workflow.deprecate_patch", "(String) -> ()", suspends=True)
def deprecate_patch(me: Process, name: str) -> Generator[Any, Any]:
    """Mark the place of the patch `name`, whose old path has been deleted.

    It replaces `Workflow.patched(name)` when no unfinished run has taken the old path, and can be
    removed in a later deployment. `meshc workflows check` says when each stage is safe. Only the
    body of a workflow can call this function.

    Example: Workflow.deprecate_patch("new-price")
    """
    yield from api.deprecate_patch(me, name)


@mesh("Workflow.accept_arguments", "(() -> T) -> T", suspends=True)
def accept_arguments(me: Process, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Call a function whose steps had other arguments or parameters in an earlier build.

    A run that has finished such a step keeps its result. A step that is unfinished continues with
    the new arguments and the same idempotency key. Use a patch instead if a result type has
    changed, or any operation was added, removed or moved. Around `Workflow.on_failure`, it accepts
    a changed compensation. Only the body of a workflow can call this function.

    Example: Workflow.accept_arguments(fn -> charge(450) end)  # => "paid 450"
    """
    return (yield from api.accept_arguments(me, function))


@mesh("Workflow.accept_duration", "(Int, () -> T) -> T", suspends=True)
def accept_duration(
    me: Process, old_ms: int, function: Callable[..., Any]
) -> Generator[Any, Any, Any]:
    """Call a function whose wait had a duration of `old_ms` milliseconds in an earlier build.

    The wait is a `sleep`, a `receive` or an `await`, and `old_ms` may be `:infinity`. A run that is
    still waiting gets the new duration, counted from the start of its wait. Nest the calls for
    several old durations. Use a patch instead if any operation was added, removed or moved. Only
    the body of a workflow can call this function.

    Example: Workflow.accept_duration(60000, fn -> Workflow.sleep(1000) end)
    """
    return (yield from api.accept_duration(me, old_ms, function))


@mesh("Workflow.on_failure", "(() -> T) -> ()", process=True)
def on_failure(function: Callable[..., Any]) -> None:
    """Register a compensation, which runs if the body returns `Err` or the run is cancelled.

    Compensations run in reverse order of registration. They follow the rules of the body, so their
    effects belong in steps. Only the body of a workflow can call this function.

    A compensation that panics or returns `Err` blocks the run before the remaining ones.
    `Workflow.resume` then performs the operation that has failed again. A step keeps its
    idempotency key, and repeats only those of its calls with an `id:` that have returned `Err`.

    Example: Workflow.on_failure(fn -> charge(-450) end)
    """
    api.on_failure(function)


@mesh("Workflow.commit", "() -> ()", suspends=True)
def commit(me: Process) -> Generator[Any, Any]:
    """Pass the point of no return: drop the compensations, and refuse all later cancellations.

    If the run was cancelled before, it stops here and runs its compensations. The refusal lasts for
    the rest of the run, also after a tail call. A compensation that is registered later runs only
    if the body returns `Err`. Only the body of a workflow can call this function.

    Example: Workflow.commit()
    """
    yield from api.commit(me)


@mesh("Workflow.attempt", "(() -> T) -> Result<T, String>", suspends=True)
def attempt(me: Process, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Call a function, and return `Err(reason)` if a step in it has used up its retries.

    Such a step would otherwise block the run. It may or may not have had its effect. Only the body
    of a workflow can call this function.

    Example: Workflow.attempt(fn -> charge(450) end)  # => Ok("paid 450")
    """
    return (yield from api.attempt(me, function))


@mesh("Workflow.id", "() -> String", process=True)
def run_id() -> str:
    """Return the id of the current run. Panics outside of a workflow's body and its steps.

    Example: Workflow.id()  # => "order-17"
    """
    return api.run_id()


@mesh("Workflow.attempt_number", "() -> Int", process=True)
def attempt_number() -> int:
    """Return the number of the current attempt of this step, counting from 1.

    Each later attempt of one call has a greater number, whether it follows a failure, the crash of
    a node, a deployment or the resumption of a blocked run. Numbers can be skipped, because a crash
    also counts if the step had not started yet. A step that another step has called gets the number
    of that step, and a step outside of a workflow gets 1. Only a step can call this function.

    Example: Workflow.attempt_number()  # => 1
    """
    return api.attempt_number()


@mesh("Workflow.idempotency_key", "() -> String", process=True)
def idempotency_key() -> str:
    """Return a key with which another system can recognize a repeated request of this step.

    All attempts of one call of a step have the same key. Every other call and every other run has a
    different key, even if the run's id is reused. Only a step can call this function. A step that
    another step has called has no key, and blocks its run if it asks for one.

    Example: let headers = %{"Idempotency-Key" => Workflow.idempotency_key()}
    """
    return api.idempotency_key()


@mesh("Workflow.idempotency_key/1", "(String) -> String", process=True)
def idempotency_key_for(name: str) -> str:
    """Return a key for one of several effects of this step.

    `name` identifies the effect, as the number of an invoice does. It must not depend on the order
    of the effects. The key consists of letters, digits, `-` and `_`. It has at most 64 characters
    for a name of any length, unless the run has performed 100 million operations.

    Example: let headers = %{"Idempotency-Key" => Workflow.idempotency_key("invoice 17")}
    """
    return api.idempotency_key(name)


@mesh(
    "Workflow.transaction", "(PoolHandle, (PgConn) -> Result<T, E>) -> Result<T, E>", suspends=True
)
@preemptible_passthrough
def transaction(me: Process, pool: Any, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Call a function in a transaction that takes effect once, however often the step runs.

    The transaction records the result under the step's idempotency key, and a later attempt returns
    that without calling the function. An `Err` or a panic rolls back the function's changes. A lost
    connection, a deadlock or a failed commit fails the attempt, so the step is retried. Only a step
    can call this function, and only once for each database. If a compensation is resumed after it
    has failed in this step, a recorded `Err` does not count, and the function runs again.

    Example: Workflow.transaction(pool, fn tx -> Pg.execute(tx, "DELETE FROM beds", []) end)?
    """
    return (yield from transaction_steps.transaction(me, pool, function))


@mesh("Workflow.retry", "(String) -> Never", process=True, options=("delay",))
def retry(reason: str, delay: int | None = None) -> NoReturn:
    """Fail the current attempt of a step, without a crash report.

    The step is retried after a backoff, or with the option `delay:` after that many milliseconds.
    While it waits, it counts towards no limit. If it has no retries left, the run is blocked
    with `reason`. Only a step can call this function.

    Example: if status == 503 do Workflow.retry("the provider is busy") end
    """
    api.retry(reason, delay)
