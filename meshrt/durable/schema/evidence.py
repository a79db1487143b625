"""Evidence: descriptions of the stored data that a change of schema endangers.

A schema shows what a build may have written. A change is harmful only if the store has such data.
"""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from meshrt.durable.schema.json_form import from_data, to_data
from meshrt.durable.schema.model import InvalidSchema

ENTITY: Final = "entity"
"""Any state or stored message."""
STATE: Final = "state"
"""A state whose `state_type` is `name`."""
MESSAGE: Final = "message"
"""A stored cast or timer for the handler `name`, with the signature `detail`."""
RUN: Final = "run"
"""An unfinished run with the signature `detail`, such as `(Int) -> Bool`, or any if that is ""."""
STEP: Final = "step"
"""An operation of an unfinished run, with the signature `detail` or any if that is "".

`name` is a step, another workflow, or an entity type and its handler, joined by a dot.
"""
SIGNAL: Final = "signal"
"""A signal of type `detail` in an unfinished run. Its name is `name`, or any if that is ""."""
STREAM: Final = "stream"
"""A stream with values in an unfinished run. `name` and `detail` are as for a signal."""
STRUCT: Final = "struct"
"""A struct with the wire name `name`."""
WITH_KEY: Final = "with key"
"""A struct with the wire name `name` that has the key `detail`."""
WITHOUT_KEY: Final = "without key"
"""A struct with the wire name `name` that lacks the key `detail`."""
VARIANT: Final = "variant"
"""A variant of the sum type `name`, with the wire name `detail`."""

VALUE_KINDS: Final = frozenset({STRUCT, WITH_KEY, WITHOUT_KEY, VARIANT})
"""The kinds that can occur at any depth of a state, of a message's arguments or of a run's data."""

# The scopes. An *outcome* is the result or a stream of a finished run, or the reply to a request
# with an `id:`.
AWAITED: Final = "awaited"
"""The outcomes that are kept for an unfinished run."""
READABLE: Final = "readable"
"""All outcomes that any caller can still read."""


@dataclass(frozen=True, slots=True, order=True)
class Evidence:
    """A description of stored data.

    Attributes:
        kind: One of this module's constants, which defines `name` and `detail`.
        entities: The entity types whose states and stored messages can contain the data, sorted.
        workflows: The workflows whose unfinished runs can contain it, sorted.
        scope: "" for those rows, or the outcomes of the same owners that are meant instead.
    """

    kind: str
    name: str = ""
    detail: str = ""
    entities: tuple[str, ...] = ()
    workflows: tuple[str, ...] = ()
    scope: str = ""


def evidence_to_json(evidence: Iterable[Evidence]) -> str:
    """Return a canonical JSON array of `evidence`."""
    return json.dumps(to_data(tuple(sorted(evidence))), separators=(",", ":"))


def evidence_from_json(text: str) -> frozenset[Evidence]:
    """Invert `evidence_to_json`. Raises `InvalidSchema` for any other text."""
    try:
        return frozenset(from_data(tuple[Evidence, ...], json.loads(text)))
    except (ValueError, RecursionError) as error:
        raise InvalidSchema(f"the list of evidence is malformed: {error}") from None
