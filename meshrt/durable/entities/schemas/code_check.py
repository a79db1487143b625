"""The checks of code, and the sources of rows, that higher layers add to the check of a schema."""

from collections.abc import Callable, Sequence
from typing import Final, Protocol

from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.store.tables import SqlStore
lazy from meshrt.durable.schema.evidence import Evidence


class CodeCheck(Protocol):
    """The check for one admission. It runs when the schema has passed, before that is recorded.

    Attributes:
        code: A value that changes when the member must be checked again.
        rest: The work that continues after the admission, or None.
    """

    code: object
    rest: Task[None] | None

    def run(self, marks: Sequence[Evidence], *, only_warns: bool) -> Task[list[Evidence]]:
        """Return the marks to add to those of the store. Raises `BuildRefused`.

        It is called again if another build has been recorded in the meantime.
        """


CODE_CHECKS: Final[list[Callable[[SqlStore, Callable[[str], None]], CodeCheck]]] = []
"""The constructors of the checks. Each takes the store, and a function that logs a warning."""

BEFORE_SEARCH: Final[list[Callable[[], None]]] = []
"""Functions that add sources to the search. A start calls them only if it may read rows."""
