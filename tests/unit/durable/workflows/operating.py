"""The actions of an operator on the store of a `Program`."""

from meshrt.durable.store.interface import Address, encode_key
from meshrt.durable.workflows.admin import requests as admin
from meshrt.durable.workflows.admin.replay import Checker
from meshrt.durable.workflows.rules import requests
from meshrt.process.api import Process
from meshrt.process.core.suspending import Suspending
from tests.unit.durable.workflows.program import (
    Program,
    RunHandle,
)

in_trio = Suspending(Process.trio)


def addresses(*runs: RunHandle) -> list[Address]:
    return [(run.address.type, encode_key(run.address.id)) for run in runs]


def send(program: Program, request: requests.Request[None], *runs: RunHandle) -> dict[int, Address]:
    return program.call(in_trio, admin.send, program.store, addresses(*runs), request)


def outcomes(program: Program, sent: dict[int, Address], seconds: float = 1) -> admin.Outcomes:
    return program.call(in_trio, admin.await_outcomes, program.store, sent, seconds, int)


def problems(program: Program, **signals: list[str]) -> list[str]:
    async def check() -> list[str]:
        verdicts = Checker(program.store, signals, 60).verdicts()
        return [problem.text async for verdict in verdicts for problem in verdict.problems]

    return program.call(in_trio, check)
