"""Deployments and the controls of an operator, for the tests of changed workflows."""

from collections.abc import Callable
from typing import Any

from meshrt.durable.entities.admission import Candidate
from meshrt.durable.entities.schemas.start_up import admit
from meshrt.durable.entities.schemas.tasks import complete
from meshrt.durable.schema.model import Schema
from meshrt.durable.schema.versions import Version
from meshrt.durable.store.queries import controls
from meshrt.durable.workflows.admin.replay import Checker
from meshrt.durable.workflows.deployment.admission import ReplayCheck
from meshrt.durable.workflows.operations import api
from meshrt.durable.workflows.registry import Workflow
from meshrt.process.core.suspending import Suspending
from tests.unit.durable.workflows.operating import in_trio
from tests.unit.durable.workflows.program import (
    Program,
)

accept_arguments = Suspending(api.accept_arguments)
accept_duration = Suspending(api.accept_duration)
deprecate_patch = Suspending(api.deprecate_patch)


class Deployer:
    """Deployments of the workflow `flow`. `check` and `log` belong to the last one."""

    check: ReplayCheck
    log: list[str]

    def __init__(self, program: Program) -> None:
        self._program = program

    def __call__(
        self,
        digest: str,
        *parts: Callable[..., Any],
        is_forced: bool = False,
        cron: str = "",
        **fields: Any,
    ) -> Workflow:
        """Check a body as a start would, and restart with it. Raises `BuildRefused`."""
        program = self._program
        version = Version(digest, digest)._replace(**fields)
        workflow = program.workflow(*parts, version=version.to_json(), cron=cron)
        member = program.member
        program.wait(30)
        self.log = []
        self.check = ReplayCheck(program.store, self.log.append)
        candidate = Candidate(member, "", {}, self.log.append)
        options: Any = {"only_warns": is_forced, "code_checks": [self.check]}
        program.call(in_trio, complete, admit(program.store, Schema(), candidate, **options))
        program.restart()
        program.wait(1000)
        return workflow


async def remedies(program: Program) -> list[str]:
    """Return the advice that `meshc workflows check` prints for each problem."""
    verdicts = Checker(program.store, {}, 60).verdicts()
    return [problem.advice async for verdict in verdicts for problem in verdict.problems]


def control(program: Program, name: str, value: int | None) -> None:
    program.call(Suspending(lambda me: me.trio(controls.write, program.store, {name: value})))
    program.wait(600)
