"""The statuses of replies to entity requests and to clients. The numbers are used on the wire."""

from typing import Final

from meshrt.values.call_error import Refused
from meshrt.values.panic import CallPanic

OK: Final = 0

REDIRECTED: Final = 1
"""The request has had no effect, and its sender should try another node."""

PANICKED: Final = 2
REFUSED: Final = 3
OVERLOADED: Final = 4

UNAVAILABLE: Final = 5
"""The request has not reached its target in time, and has had no effect."""

UNKNOWN: Final = 6
"""The request may have taken effect."""

INCOMPATIBLE: Final = 7
"""The request was refused because the builds of its sender and its receiver differ."""

UNAUTHENTICATED: Final = 8
"""The request was not sent, because the nodes reject the client's cookie or certificate."""

FORBIDDEN: Final = 9
"""The request was refused, because the client's token does not permit it."""

TIMED_OUT: Final = "it timed out"
"""The start of the text of a failure that has no other cause than the request's timeout."""

MATCH_BUILDS: Final = (
    "Build the client from the project and the version that the nodes run. If the client is newer, "
    "deploy all nodes first. `meshc compat OLD NEW` lists the differences"
)
"""The advice for a definition that differs between a client and the nodes."""

# The endings of the reasons of `REFUSED` by which a caller recognizes a reused id.
REUSED_REQUEST_ID: Final = "the id was used with another handler or other arguments"
REUSED_RUN_ID: Final = "was started with other arguments"


def is_refused(failure: CallPanic) -> bool:
    """Return whether a call of an entity or a service was refused, so that it has not run."""
    return isinstance(failure.error, Refused)


def is_reused_id(failure: CallPanic) -> bool:
    """Return whether a call was refused because its id, or that of its run, had other arguments."""
    return is_refused(failure) and failure.message.endswith((REUSED_REQUEST_ID, REUSED_RUN_ID))


def with_timeout(status: int, text: str, seconds: float) -> str:
    """Return the text for a request that has ended with `status` at its timeout of `seconds`."""
    if status not in (UNAVAILABLE, UNKNOWN) or "timed out after " in str(text):
        return text
    ms, text = round(max(seconds, 0) * 1000), str(text)
    if text.startswith(TIMED_OUT):
        return f"{TIMED_OUT} after {ms} ms{text.removeprefix(TIMED_OUT)}"
    return f"timed out after {ms} ms: {text}"


def cause_of_timeout(text: str) -> str:
    """Return the cause in a result of `with_timeout`, or "" if there is only the timeout."""
    if text.startswith("timed out after "):
        return text.partition(": ")[2]
    return "" if text.startswith(TIMED_OUT) and text.endswith((" ms", TIMED_OUT)) else text
