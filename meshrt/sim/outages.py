"""Outages of the store and of the shared databases, which represent a database server."""

from dataclasses import dataclass
from typing import Final

from meshrt.sim.kernel import sim

ERROR: Final = "the connection to the database was lost"
"""The error of each request during an outage."""

# The errors with which the runtime reports a transaction that has failed for any reason.
_TRANSACTION_ERRORS: Final = ("current transaction is aborted", "transaction: COMMIT failed")

_symptoms: Final = {ERROR: None}


@dataclass(eq=False)
class Outage:
    """A call of `Sim.outage` that is in effect. `has_struck` once it has failed a request."""

    names: list[str]
    has_struck: bool = False

    def __str__(self) -> str:
        return f"outage {', '.join(self.names)}"


ACTIVE: Final[list[Outage]] = []


def note_rollback() -> None:
    """Note that an outage has failed a statement of a transaction."""
    _symptoms.update(dict.fromkeys(_TRANSACTION_ERRORS))


def explains(message: str) -> bool:
    """Return whether `message` contains an error that an outage may have caused in this run."""
    return any(symptom in message for symptom in _symptoms)


def affects(name: str) -> bool:
    """Return whether the machine `name` is in an outage."""
    return any(name in outage.names for outage in ACTIVE)


def fails_request(name: str) -> bool:
    """Return whether a request of the machine `name` must fail now."""
    for outage in ACTIVE:
        if name in outage.names:
            if not outage.has_struck:
                outage.has_struck = True
                sim.coverage.struck["outage"] += 1
            return True
    return False
