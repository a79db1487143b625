"""The functions by which generated code defines workflows and steps.

charge = define_step("Main.charge", charge_body, "(Int)", "String", retries=3)
checkout = define_workflow("Main.checkout", checkout_body, "(String, Int)", "Bool")

receipt = yield from charge(me, 1200)
"""

from collections.abc import Callable, Generator
from typing import Any

from meshrt.durable.entities.interface.runtime import (
    BEFORE_SEARCH,
    CODE_CHECKS,
    ON_START,
    is_registered,
)
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.schema.versions import Version
from meshrt.durable.workflows.deployment.admission import ReplayCheck
from meshrt.durable.workflows.engine.execution import EXECUTIONS
from meshrt.durable.workflows.engine.steps import call_plainly
from meshrt.durable.workflows.entity_types import limiters, named_schedules, records
from meshrt.durable.workflows.entity_types.expiry import current_expiry
from meshrt.durable.workflows.operations import gateway as _gateway  # noqa: F401 - it registers the clients' operations
from meshrt.durable.workflows.operations import listing as _listing  # noqa: F401 - so does this module
from meshrt.durable.workflows.operations import schedule_api as _schedule_api  # noqa: F401 - and this one
from meshrt.durable.workflows.registry import (
    STEP_ROLES,
    STEPS,
    STEPS_BY_VALUE,
    WORKFLOWS,
    Step,
    Workflow,
)
from meshrt.durable.workflows.registry import TailCall as TailCall
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.record import TYPE_PREFIX
from meshrt.durable.workflows.scheduling.dispatcher import current_dispatcher
from meshrt.process.core.process import Process
lazy from meshrt.durable.workflows.deployment.evidence import add_sources
lazy from meshrt.durable.workflows.entity_types import schedules

__mesh_preload__ = ("meshrt.durable.workflows.deployment.evidence",)


def _add_sources() -> None:
    add_sources()


CODE_CHECKS.append(ReplayCheck)
BEFORE_SEARCH.append(_add_sources)


def define_workflow(
    name: str,
    function: Callable[..., Any],
    parameters: str,
    result_type: str,
    *,
    source_name: str = "",
    version: str = "",
    **options: Any,
) -> Workflow:
    """Make this program host a workflow, and return it. `Workflow` describes the arguments.

    `source_name` is the name in messages for the user, if it differs from the stored name.
    """
    SOURCE_NAMES[TYPE_PREFIX + name, ""] = source_name or name
    if version:
        options["version"] = Version.from_json(version)
    workflow = Workflow(name, function, parameters, result_type, **options)
    records.host(workflow)
    if not is_registered(limits.TYPE):
        limiters.host()
    named_schedules.host()
    if workflow.cron:
        schedules.host()
    return workflow


def define_step(
    name: str,
    function: Callable[..., Any],
    parameters: str,
    result_type: str,
    *,
    source_name: str = "",
    **options: Any,
) -> Callable[..., Generator[Any, Any, Any]]:
    """Return `call(me, *arguments)` for a step, with the `Step` as its attribute `mesh_step`."""
    # Steps and workflows share a namespace.
    SOURCE_NAMES[TYPE_PREFIX + name, ""] = source_name or name
    step = STEPS[name] = Step(name, function, f"{parameters} -> {result_type}", **options)
    if step.on:
        STEP_ROLES.add(step.on)
    if step.per is not None:
        STEPS_BY_VALUE.add(name)

    def call(me: Process, *arguments: Any) -> Generator[Any, Any, Any]:
        execution = EXECUTIONS.get(me)
        if execution is None:
            return call_plainly(me, step, arguments)
        return execution.step(me, step, arguments)

    call.mesh_step = step  # type: ignore[attr-defined]
    return call


def _start_dispatcher() -> None:
    if WORKFLOWS:
        current_dispatcher()
        current_expiry()


ON_START.append(_start_dispatcher)
