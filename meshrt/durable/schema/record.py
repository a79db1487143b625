"""A schema that a store has recorded, and the marks that its admissions have left."""

from typing import Final, NamedTuple

from meshrt.durable.schema.evidence import Evidence
from meshrt.durable.schema.model import Schema

# The kinds of marks. A mark is stored like evidence, in the `absent` of a record.
FORCED: Final = "forced"
"""The build was last admitted despite a conflict, so it proves nothing about other builds."""
FORCED_DEFAULT: Final = "forced default"
"""That conflict was with the default of the key `detail` in the struct with wire name `name`."""
UNRELATED: Final = "unrelated"
"""The definitions `name` and `detail` are not versions of each other."""


class Record(NamedTuple):
    """A schema that a store has recorded.

    Attributes:
        is_live: Whether a running member has this schema.
        absent: The evidence that an earlier check has not found, since the record was last used.
            It also has the marks.
    """

    schema: Schema
    is_live: bool = False
    absent: frozenset[Evidence] = frozenset()

    @property
    def is_forced(self) -> bool:
        """Whether the record has the mark `FORCED`."""
        return Evidence(FORCED) in self.absent
