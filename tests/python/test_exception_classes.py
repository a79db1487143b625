"""The classes of the exceptions that a Python caller gets."""

import pickle

import pytest

from meshrt import python
from meshrt.cluster.wire import statuses
from meshrt.durable.entities.errors import EntityCallFailed
from meshrt.durable.workflows.python import from_workflow_error, to_workflow_error
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.python.exception_mapping import to_python_exception
from meshrt.values import workflow_error


def entity_failure(status: int) -> Exception:
    return EntityCallFailed("Total.get", status, "the reason")


def copies(error: Exception) -> list[Exception]:
    """Return the exception, and the copies that pickle and Celery's JSON serializer would make."""
    return [error, pickle.loads(pickle.dumps(error)), type(error)(*error.args)]


@pytest.mark.parametrize(
    ("failure", "cls", "kind"),
    [
        (entity_failure(statuses.UNAVAILABLE), python.CallUnavailable, "NoProcess"),
        (entity_failure(statuses.OVERLOADED), python.CallUnavailable, "Overloaded"),
        (entity_failure(statuses.PANICKED), python.CallRejected, "Crashed"),
        (entity_failure(statuses.REFUSED), python.CallRejected, "Refused"),
        (entity_failure(statuses.UNKNOWN), python.CallInDoubt, "Timeout"),
        (entity_failure(statuses.INCOMPATIBLE), python.IncompatibleBuild, None),
        (entity_failure(statuses.UNAUTHENTICATED), python.AuthenticationFailed, None),
        (CallFailed("noproc"), python.CallUnavailable, "NoProcess"),
        (CallFailed("timeout: no reply"), python.CallInDoubt, "Timeout"),
        (CallFailed("noconnection"), python.CallInDoubt, "NoConnection"),
        (CallFailed("exit: noproc"), python.CallInDoubt, "Crashed"),
    ],
)
def test_failed_call_has_the_class_of_its_kind(failure: Exception, cls: type, kind: str) -> None:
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
