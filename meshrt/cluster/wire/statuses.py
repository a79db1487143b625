"""The statuses of replies to entity requests and to clients. The numbers are used on the wire.

The status of a failure is the number of its `Cause`, as a plain integer that can be serialized.
"""

from typing import Final

from meshrt.values.failure import Cause, Failure

OK: Final = 0

REDIRECTED: Final = 1
"""The request has had no effect, and its sender should try another node."""

PANICKED: Final = Cause.PANICKED.value
INIT_PANICKED: Final = Cause.INIT_PANICKED.value
REFUSED: Final = Cause.REFUSED.value
OVERLOADED: Final = Cause.OVERLOADED.value
UNAVAILABLE: Final = Cause.UNAVAILABLE.value
INCOMPATIBLE: Final = Cause.INCOMPATIBLE.value
UNAUTHENTICATED: Final = Cause.UNAUTHENTICATED.value
FORBIDDEN: Final = Cause.FORBIDDEN.value
NO_CONNECTION: Final = Cause.NO_CONNECTION.value
NO_REPLY: Final = Cause.NO_REPLY.value

UNKNOWN: Final = Cause.TIMEOUT.value
"""The sender has stopped waiting for a request that may have taken effect."""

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


def is_reused_id(failure: Failure) -> bool:
    """Return whether a call was refused because its id, or that of its run, had other arguments."""
    return failure.is_refusal and failure.text.endswith((REUSED_REQUEST_ID, REUSED_RUN_ID))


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
