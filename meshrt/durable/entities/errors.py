"""Failed calls of entities and runs."""

from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.values.failure import Failure


def entity_failure(target: str, status: int, text: str, crash_site: str = "") -> CallFailed:
    """Return the panic for a call of `target`, such as `Account.balance`, that has failed."""
    return CallFailed(Failure.decode(status, text, crash_site), target.removeprefix("Main."))
