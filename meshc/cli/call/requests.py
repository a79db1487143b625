"""The request of `meshc call` for each kind of target, and the exit status of its outcome.

The requests take the same path as those of a Python client, so the program must be one.
"""

import argparse
from enum import IntEnum
from functools import partial
from importlib import import_module
from typing import Any

from meshc.cli.call.targets import READING, Kind, Target
from meshc.lower.pyast.global_names import plan
from meshc.modules.naming import python_name
from meshc.types.terms.term import TCon, Type
from meshrt.cluster.clients.client.pids import RoutedPid
from meshrt.durable.workflows.operations import api
from meshrt.library.key_functions import ONLY_KEY
from meshrt.process.api import Suspending
from meshrt.python.clients.client import call_service, entity_request
from meshrt.python.errors import CallInDoubt, ClientError, MeshPanic, unit_advice
from meshrt.python.hosting.cluster_calls import in_cluster
from meshrt.values import Ok, workflow_error
lazy from meshrt.cluster.sharding.definition import request_key
lazy from meshrt.python.clients.watch_handle import WatchHandle


class Status(IntEnum):
    """The exit statuses of `meshc call`, apart from those of a usage error and of Ctrl-C."""

    SUCCESS = 0
    NO_EFFECT = 1
    ERR = 3
    UNKNOWN = 4
    NO_RESULT = 5


class RequestFailed(Exception):
    """A request that has no result. The message says why."""

    def __init__(self, status: Status, text: str) -> None:
        super().__init__(text)
        self.status = status


def perform(target: Target, values: list[Any], options: argparse.Namespace) -> tuple[Any, Type]:
    """Send the request, and return its result and the type of that. Raises `RequestFailed`."""
    module = import_module(python_name(target.module.name))
    function = getattr(module, plan(target.module).names[target.definition])
    if target.kind is Kind.RUN_RESULT:
        return _await_result(api.handle(values[0], function), options.timeout_ms), target.result
    try:
        result = _send(target, function, values, options)
    except (MeshPanic, ClientError) as error:
        is_in_doubt = isinstance(error, CallInDoubt) and target.kind not in READING
        status = Status.UNKNOWN if is_in_doubt else Status.NO_EFFECT
        raise RequestFailed(status, str(error)) from None
    if target.kind is not Kind.WORKFLOW:
        return result, target.result
    if options.wait:
        return _await_result(result, options.timeout_ms), target.result
    return result, TCon("Run", (target.result,))


def _send(target: Target, function: Any, values: list[Any], options: argparse.Namespace) -> Any:
    if target.kind is Kind.WORKFLOW:
        start = Suspending(partial(api.start, seconds=options.timeout_ms / 1000))
        return in_cluster(_unchanged, start, values[0], function, *values[1:])
    if target.kind in (Kind.SERVICE_CALL, Kind.SERVICE_CAST):
        pid = RoutedPid(options.name)
        return call_service(_unchanged, function, pid, options.timeout_ms, *values)
    if target.kind is Kind.WATCH:
        service = target.module.interface.services[target.name.partition(".")[0]]
        key = [ONLY_KEY if service.sharding else None] if target.is_keyless else []
        return WatchHandle(function(*key, *values), _unchanged).get(timeout=options.timeout_ms)
    if target.kind in (Kind.SHARDED_CALL, Kind.SHARDED_CAST):
        values = [function, ONLY_KEY, *values] if target.is_keyless else [function, *values]
        function = request_key
    elif target.is_keyless:
        values = [None, *values]
    keywords = {"timeout": options.timeout_ms, "id": options.id, "after": options.after_ms}
    request = entity_request(function, **{k: v for k, v in keywords.items() if v is not None})
    return in_cluster(_unchanged, request, *values)


def _unchanged(value: Any) -> Any:
    return value


def _await_result(run: Any, ms: int) -> Any:
    try:
        outcome = in_cluster(_unchanged, Suspending(api.await_run), run, ms)
    except (MeshPanic, ClientError) as error:
        reason = f"may have a result, but it is unavailable: {error}"
    else:
        if isinstance(outcome, Ok):
            return outcome._0
        match outcome._0:
            case workflow_error.Blocked() as blocked:
                reason = f"is blocked: {blocked._0}"
            case workflow_error.Cancelled:
                reason = "was cancelled"
            case workflow_error.NotFound:
                reason = "does not exist"
            case _:
                reason = f"has not finished within {ms} ms{unit_advice(ms)}"
                reason += ". Repeat the command to wait again"
    raise RequestFailed(Status.NO_RESULT, f"the run `{run.id}` {reason}")
