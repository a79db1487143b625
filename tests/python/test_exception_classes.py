"""The classes of the exceptions that a Python caller gets."""

import pickle

import pytest

from meshrt import python
from meshrt.durable.workflows.python import from_workflow_error, to_workflow_error
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.python.exception_mapping import to_python_exception
from meshrt.values import workflow_error
from meshrt.values.failure import Cause, Failure


def copies(error: Exception) -> list[Exception]:
    """Return the exception, and the copies that pickle and Celery's JSON serializer would make."""
    return [error, pickle.loads(pickle.dumps(error)), type(error)(*error.args)]


@pytest.mark.parametrize(
    ("status", "cls", "kind"),
    [
        (Cause.UNAVAILABLE, python.CallUnavailable, "NoProcess"),
        (Cause.NO_PROCESS, python.CallUnavailable, "NoProcess"),
        (Cause.NO_SERVICE, python.CallUnavailable, "NoProcess"),
        (Cause.OVERLOADED, python.CallUnavailable, "Overloaded"),
        (Cause.NO_ROOM, python.CallUnavailable, "Overloaded"),
        (Cause.PANICKED, python.CallRejected, "Crashed"),
        (Cause.REFUSED, python.CallRejected, "Refused"),
        (Cause.BLOCKED, python.CallRejected, "Refused"),
        (Cause.INIT_PANICKED, python.CallRejected, "Refused"),
        (Cause.EXITED, python.CallInDoubt, "Crashed"),
        (Cause.TIMEOUT, python.CallInDoubt, "Timeout"),
        (Cause.NO_CONNECTION, python.CallInDoubt, "NoConnection"),
        (Cause.NO_REPLY, python.CallInDoubt, "NoReply"),
        (99, python.CallInDoubt, "NoReply"),
        (Cause.INCOMPATIBLE, python.IncompatibleBuild, None),
        (Cause.UNAUTHENTICATED, python.AuthenticationFailed, None),
        (Cause.FORBIDDEN, python.PermissionDenied, None),
    ],
)
@pytest.mark.parametrize("target", ["", "Total.get"])
def test_failed_call_has_the_class_of_its_kind(
    target: str, status: int, cls: type, kind: str
) -> None:
    failure = CallFailed(Failure.decode(status, "the reason"), target)
    for error in copies(to_python_exception(failure)):
        assert (type(error), getattr(error, "kind", None), str(error)) == (cls, kind, str(failure))


@pytest.mark.parametrize(
    ("variant", "cls", "text"),
    [
        (workflow_error.Timeout, python.RunTimeout, "Timeout"),
        (workflow_error.NotFound, python.RunNotFound, "NotFound"),
        (workflow_error.Cancelled, python.RunCancelled, "Cancelled"),
        (workflow_error.Blocked("no provider"), python.RunBlocked, "Blocked: no provider"),
    ],
)
def test_each_workflow_error_has_a_class(variant: object, cls: type, text: str) -> None:
    for error in copies(from_workflow_error(variant)):
        assert (type(error), str(error), to_workflow_error(error)) == (cls, text, variant)
