"""Versions of a workflow's body, and the order in which a store has admitted them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING, Final, NamedTuple

if TYPE_CHECKING:
    from meshrt.schema.evidence import Evidence

ADMITTED: Final = "admitted"
"""The kind of the mark for a version of the workflow `name`. `detail` has its number and text."""

ACCEPT_ARGUMENTS: Final = "wrap the call in `Workflow.accept_arguments(fn -> … end)`"
ACCEPT_DURATION: Final = "wrap the wait in `Workflow.accept_duration({}, fn -> … end)`"
ADD_PATCH: Final = (
    'keep the old code for unfinished runs: `if Workflow.patched("NAME") do NEW else OLD end`'
)
DEPRECATE_PATCH: Final = (
    'if only its new code remains, write `Workflow.deprecate_patch("{}")` in its place. Otherwise '
    "restore the patch"
)


class Version(NamedTuple):
    """The compiler's description of a body and of all code that it runs outside of steps.

    Attributes:
        digest: The hash of that code, which identifies the version.
        structure: A hash of its operations and of the control flow around them, without the
            arguments of steps and the durations of waits. Most refactorings keep it.
        arguments: A hash of each call of a step and of each wait, with those values.
        result: A hash of the expression for the body's result.
        patches, deprecated: The names that it passes to `Workflow.patched`, and to
            `Workflow.deprecate_patch`. A `*` is a computed part.
        accepts_durations: Whether it calls `Workflow.accept_duration`.
    """

    digest: str = ""
    structure: str = ""
    arguments: Sequence[str] = ()
    result: str = ""
    patches: Sequence[str] = ()
    deprecated: Sequence[str] = ()
    accepts_durations: bool = False

    def to_json(self) -> str:
        """Return the text for generated code and for the store."""
        return json.dumps(self, separators=(",", ":"))

    @staticmethod
    def from_json(text: str) -> Version:
        """Invert `to_json`, and ignore any fields of a later release. Raises `ValueError`."""
        match fields := json.loads(text):
            case [str(), str(), [*arguments], str(), [*patches], [*deprecated], bool(), *_]:
                if all(isinstance(item, str) for item in (*arguments, *patches, *deprecated)):
                    return Version(*fields[: len(Version._fields)])
        raise ValueError("the version is malformed")

    def is_equivalent(self, other: Version) -> bool:
        """Return whether the two are known to have the same operations and results."""
        has_same_values = [*self.arguments, self.result] == [*other.arguments, other.result]
        return self.structure == other.structure and has_same_values

    def has_same_operations(self, old: Version) -> bool:
        """Return whether at most the arguments of steps and the durations of waits have changed.

        A call that has moved looks like two changed ones, so its old form must not reappear.
        """
        if self.structure != old.structure or len(self.arguments) != len(old.arguments):
            return False
        changed = [(a, b) for a, b in zip(old.arguments, self.arguments, strict=True) if a != b]
        return not {before for before, _ in changed} & {after for _, after in changed}


def admitted_versions(marks: Iterable[Evidence], workflow: str) -> dict[str, Version]:
    """Return the versions of a workflow by digest, in the order of their first admission."""
    numbered: list[tuple[int, Version]] = []
    for mark in marks:
        if (mark.kind, mark.name) == (ADMITTED, workflow):
            number, _, text = mark.detail.partition(" ")
            # The build of a damaged mark is checked like a new one.
            with suppress(ValueError, RecursionError):
                numbered.append((int(number), Version.from_json(text)))
    return {version.digest: version for _, version in sorted(numbered)}


class PatchHistory(NamedTuple):
    """The facts about patches that a replay cannot read from the journal.

    A journal has no entry for a patch if the run has taken the old path, but also if a build that
    had already *retired* the patch has taken it along the new one.

    Attributes:
        in_build: The patches of the replaying build, including the deprecated ones.
        retired_by_run: Those of them that the run's version had retired.
        retired_by_build: The patches that the build has retired.
    """

    in_build: frozenset[str] = frozenset()
    retired_by_run: frozenset[str] = frozenset()
    retired_by_build: frozenset[str] = frozenset()


def patch_history(admitted: dict[str, Version], build: Version, digest: str) -> PatchHistory:
    """Return the facts with which `build` replays a run that the version `digest` has advanced."""
    versions = admitted | {build.digest: build}
    by_run = _retired(versions, versions[digest]) if digest in versions else frozenset()
    in_build = frozenset([*build.patches, *build.deprecated])
    return PatchHistory(in_build, by_run & in_build, _retired(versions, build))


def _retired(versions: dict[str, Version], version: Version) -> frozenset[str]:
    """Return the patches of which `version` may have only the new path."""
    names: set[str] = set()
    is_earlier = True
    for other in versions.values():
        if other.is_equivalent(version):
            is_earlier = False
            names.update(other.deprecated)
        elif is_earlier:
            names.update(other.patches, other.deprecated)
    return frozenset(names.difference(version.patches))


def is_among(name: str, patterns: Iterable[str]) -> bool:
    """Return whether the name of a patch matches one of the names in a `Version`."""
    expressions = (".*".join(map(re.escape, pattern.split("*"))) for pattern in patterns)
    return any(re.fullmatch(expression, name, re.DOTALL) for expression in expressions)
