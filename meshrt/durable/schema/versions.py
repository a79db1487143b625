"""Versions of a workflow's body, and the order in which a store has admitted them."""

import json
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from hashlib import blake2b
from operator import ne
from typing import Final, NamedTuple

lazy from meshrt.durable.schema.evidence import Evidence

ADMITTED: Final = "admitted"
"""The kind of the mark for a version of the workflow `name`. `detail` has its number and text."""

DEPLOYED: Final = "deployed"
"""The kind of the mark whose `detail` is the digest of the version in a record's last admission."""

ACCEPT_ARGUMENTS: Final = (
    "wrap the call in `Workflow.accept_arguments(fn -> … end)`. Use a patch instead if the "
    "value must agree with another step, as a refund does with a charge"
)
ACCEPT_DURATION: Final = (
    "wrap the wait in `Workflow.accept_duration({}, fn -> … end)`. If the old duration varied, "
    "write the expression that computed it"
)
ADD_PATCH: Final = (
    'keep the old code for unfinished runs: `if Workflow.patched("NAME") do NEW else OLD end`, '
    "with a name that the workflow has not used before. Use that one name for all parts of the "
    "change, also for the later steps and compensations that must agree with it"
)
KEEP_COMPENSATION: Final = (
    "if the change suits the steps that these runs have already made, write "
    "`Workflow.accept_arguments(fn -> Workflow.on_failure(…) end)`. Otherwise register the old "
    'compensation unless `Workflow.patched("NAME")`, with the name that covers its step'
)
JOIN_PATCHES: Final = (
    'write `Workflow.patched("{}")` in both places. If the two changes are unrelated, you can '
    "also deploy one after the other"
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
            arguments and parameters of steps and the durations of waits. Most refactorings keep it.
        arguments: Two hashes of each call of a step and of each wait, with those values. The second
            does not distinguish between the results of equal operations.
        result: A hash of the expression for the body's result.
        patches, deprecated: The names that it passes to `Workflow.patched`, and to
            `Workflow.deprecate_patch`. A `*` is a computed part.
        accepts_durations: Whether it calls `Workflow.accept_duration`.
        old_paths: For each of `patches`, the `fingerprint` of the body with only its old path.
        accepted: A hash of the changes that it accepts at each of `arguments`.
        newest: The `fingerprint` of the body with only new paths.
        effective: Those of `patches` whose old path differs from that.
        companions: For each of `patches`, the others that remain if it has only its old path.
        compensations: A hash of each compensation on the new paths, with its arguments.
        old_compensations: The further ones on the old path of any one patch.
        accepted_compensations: Those of `compensations` that accept other arguments.
    """

    digest: str = ""
    structure: str = ""
    arguments: Sequence[str] = ()
    result: str = ""
    patches: Sequence[str] = ()
    deprecated: Sequence[str] = ()
    accepts_durations: bool = False
    old_paths: Sequence[str] = ()
    accepted: str = ""
    newest: str = ""
    effective: Sequence[str] = ()
    companions: Sequence[Sequence[str]] = ()
    compensations: Sequence[str] = ()
    old_compensations: Sequence[str] = ()
    accepted_compensations: Sequence[str] = ()

    def to_json(self) -> str:
        """Return the text for generated code and for the store."""
        return json.dumps(self, separators=(",", ":"))

    @staticmethod
    def from_json(text: str) -> Version:
        """Invert `to_json`, and ignore any fields of a later release. Raises `ValueError`."""
        match fields := json.loads(text):
            case [str(), str(), [*arguments], str(), [*patches], [*deprecated], bool(), list(), *_]:
                version = Version(*fields[: len(Version._fields)])
                lists = arguments, patches, deprecated, version.effective, version.compensations
                if all(
                    type(items) in (list, tuple) and {*map(type, items)} <= {str} for items in lists
                ):
                    return version
        raise ValueError("the version is malformed")

    @property
    def fingerprint(self) -> str:
        """A hash that two versions share if they evidently have the same operations and results."""
        parts = self.structure, *self.arguments, self.result
        return blake2b(ascii(parts).encode(), digest_size=8).hexdigest()

    def is_refactoring_of(self, other: Version) -> bool:
        """Return whether the two evidently replay the same journals."""
        return self._replace(digest=other.digest).to_json() == other.to_json()

    def adds_old_paths_to(self, old: Version) -> bool:
        """Return whether this is evidently `old` with further patches around its code."""
        keeps_patches = {*old.patches} <= {*self.patches} and {*old.effective} <= {*self.effective}
        return keeps_patches and self.newest == old.newest

    def has_same_operations(self, old: Version) -> bool:
        """Return whether at most the arguments of steps and the durations of waits have changed.

        A call that has moved looks like two changed ones, so its old form must not reappear.
        """
        if self.structure != old.structure or len(self.arguments) != len(old.arguments):
            return False
        pairs = zip(" ".join(old.arguments).split(), " ".join(self.arguments).split(), strict=False)
        changed = [(before, after) for before, after in pairs if before != after]
        return not {before for before, _ in changed} & {after for _, after in changed}

    def covers(self, old: Version) -> bool:
        """Return whether the runs of `old` evidently keep operations that agree with each other."""
        if old.fingerprint in (self.fingerprint, *self.old_paths):
            return True
        is_accepted = self.accepted != old.accepted and self.may_accept(old, may_compensate=True)
        has_other_patches = {*self.effective} != {*old.effective}
        return is_accepted or (has_other_patches and self.newest == old.newest)

    def keeps_compensations(self, old: Version) -> bool:
        """Return whether each compensation of `old` evidently remains, or may be changed."""
        missing = {*old.compensations}.difference(self.compensations, self.old_compensations)
        return len(missing) <= len({*self.accepted_compensations}.difference(old.compensations))

    def may_accept(self, old: Version, *, may_compensate: bool) -> bool:
        """Return whether a tool may propose to accept the changes without a patch.

        If a step and its compensation have both changed, a run would undo what it has not done.
        """
        changes = sum(map(ne, old.arguments, self.arguments, strict=False))
        return self.has_same_operations(old) and not (may_compensate and changes > 1)


def result_type_of(signature: str) -> str:
    """Return the result type in a printed signature. A stored type never contains an arrow."""
    return signature.rpartition(" -> ")[2]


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
        dropped_by_run: Those of which that version may have had only the new path. The removal of
            a patch that was not deprecated looks like its reversal.
        retired_by_build: The patches that the build has retired.
        belated: The patches whose new path the run's version had before the patch was added.
        is_edited: Whether the build has a change that no patch covers, since the run's version.
    """

    in_build: frozenset[str] = frozenset()
    retired_by_run: frozenset[str] = frozenset()
    dropped_by_run: frozenset[str] = frozenset()
    retired_by_build: frozenset[str] = frozenset()
    belated: frozenset[str] = frozenset()
    is_edited: bool = False


def patch_history(admitted: dict[str, Version], build: Version, digest: str) -> PatchHistory:
    """Return the facts with which `build` replays a run that the version `digest` has advanced."""
    versions = admitted | {build.digest: build}
    in_build = frozenset([*build.patches, *build.deprecated])
    retired_by_build, _ = _former_patches(versions, build)
    if (version := versions.get(digest)) is None:
        return PatchHistory(in_build, retired_by_build=retired_by_build)
    retired, dropped = _former_patches(versions, version)
    # A later version may have used the name for another change.
    predecessors = [*versions.values()][: [*versions].index(build.digest) + 1]
    added = in_build.difference(dropped, version.patches)
    belated = added.intersection(
        name
        for other in predecessors
        if other.adds_old_paths_to(version)
        for name in other.effective
    )
    reverted = {
        name
        for other in predecessors
        for name, fingerprint in zip(other.patches, other.old_paths, strict=False)
        if fingerprint == version.fingerprint
    }
    by_run = in_build & retired, (in_build & dropped) - reverted
    return PatchHistory(in_build, *by_run, retired_by_build, belated, not build.covers(version))


def _former_patches(
    versions: dict[str, Version], version: Version
) -> tuple[frozenset[str], frozenset[str]]:
    """Return the patches that `version` has retired, and all earlier patches that it lacks."""
    retired: set[str] = set()
    earlier: set[str] = set()
    fingerprint = version.fingerprint
    is_earlier = True
    for other in versions.values():
        if is_same := other.fingerprint == fingerprint:
            is_earlier = False
        if is_earlier:
            earlier.update(other.patches)
        if is_earlier or is_same:
            earlier.update(other.deprecated)
            retired.update(other.deprecated)
    current = set(version.patches)
    return frozenset(retired - current), frozenset(earlier - current)


def is_among(name: str, patterns: Iterable[str]) -> bool:
    """Return whether the name of a patch matches one of the names in a `Version`."""
    expressions = (".*".join(map(re.escape, pattern.split("*"))) for pattern in patterns)
    return any(re.fullmatch(expression, name, re.DOTALL) for expression in expressions)
