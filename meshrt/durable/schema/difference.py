"""A difference between the schemas of two builds."""

from typing import Literal, NamedTuple

from meshrt.durable.schema.evidence import Evidence
from meshrt.durable.schema.model import Place

Severity = Literal["safe", "staged", "breaking"]


class Difference(NamedTuple):
    """One difference between an old and a new build.

    Attributes:
        severity: `safe` if the builds can run together, `staged` if they can until the new build
            uses the change, and otherwise `breaking`.
        text: The description, without a final period.
        advice: The text to write or the command to run, in the same style. It is never empty for a
            breaking difference.
        place: The position in the new build, or in the old one if the definition was removed.
        evidence: The kinds of data that are endangered if the old build wrote them and the new one
            reads them. One of them is enough. It is empty if stored data is unaffected.
        is_silent: Whether that data would be misread or ignored without an error.
        is_suspicion: Whether the difference is a guess from names, such as an apparent rename.
        stranded: The kinds of data that the new build would leave behind, or for which it would
            block a run. Unlike `evidence`, they do not stop the build.
    """

    severity: Severity
    text: str
    advice: str = ""
    place: Place | None = None
    evidence: tuple[Evidence, ...] = ()
    is_silent: bool = False
    is_suspicion: bool = False
    stranded: tuple[Evidence, ...] = ()
