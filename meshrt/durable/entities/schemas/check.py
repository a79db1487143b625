"""The check of a build against a store. It only reads.

The schemas say which data a build may endanger, and the data decides. A build without conflicts
therefore causes no row to be read.
"""

from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from meshrt.durable.entities.rules.failure_log import key_text
from meshrt.durable.entities.schemas.records import Entry, History
from meshrt.durable.entities.schemas.search import Search
from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.evidence import MESSAGE, WITHOUT_KEY, Evidence
from meshrt.durable.schema.history import Conflict, conflicts_with, retired_fields
from meshrt.durable.schema.model import Schema
from meshrt.durable.schema.record import FORCED, FORCED_DEFAULT
from meshrt.durable.store.interface import Address
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.shards import SCHEDULES, WORKFLOW_PREFIX
from meshrt.durable.store.tables import SqlStore
from meshrt.system.redaction import abbreviate

# The number of characters of a key in a message.
_MAX_KEY: Final = 100


class Finding(NamedTuple):
    """A reason why the build must not start.

    Attributes:
        example: An entity whose data is endangered, or None.
        is_live: Whether a running member can still write such data.
    """

    difference: Difference
    example: Address | None = None
    is_live: bool = False

    @property
    def text(self) -> str:
        """The description of the difference and of the endangered data."""
        if self.example is None:
            reason = ", and a running node has the old definition" if self.is_live else ""
            return self.difference.text + reason
        owner = describe(self.example)
        if {item.kind for item in self.difference.evidence} == {MESSAGE}:
            owner = f"a stored cast or timer for {owner}"
        return f"{self.difference.text} (affects at least {owner})"


def describe(address: Address) -> str:
    """Return the description of an entity or a run in a message."""
    type_, key = address
    if type_ == SCHEDULES:
        return f"the schedule {abbreviate(key_text(key), _MAX_KEY)}"
    name = f"{type_.removeprefix(WORKFLOW_PREFIX)} {abbreviate(key_text(key), _MAX_KEY)}".rstrip()
    return f"the run {name}" if type_.startswith(WORKFLOW_PREFIX) else f"the entity {name}"


class Verdict(NamedTuple):
    """The result of a check.

    Attributes:
        absent: The evidence that a record's builds have not written, by the record's digest.
            The build's own digest has the marks for its record.
        retired: The `RETIRED_FIELDS` of the build.
    """

    findings: list[Finding]
    absent: dict[str, set[Evidence]]
    retired: set[tuple[str, str]]


class Check:
    """The check of `build` against `history`, which the caller reads.

    `progress(type, rows)` is called while the check reads rows.
    """

    def __init__(
        self, store: SqlStore, build: Schema, history: History, progress: Callable[[str, int], None]
    ) -> None:
        self._build = build
        self._digest = build.digest
        self.search = Search(store, build, progress)
        self.history = history
        self._compared: object = None
        self._conflicts: list[Conflict] = []
        self._marks: set[Evidence] = set()
        self._examples: dict[Evidence, Address] = {}
        # For each use of a record and each item that was searched for: whether it is absent.
        self._searched: dict[tuple[str, int, Evidence], bool] = {}

    def run(self) -> Task[Verdict]:
        """Compare the build with the store. A repetition reuses the earlier searches."""
        history = self.history
        yield from self._compare()
        verdict = Verdict([], {}, retired_fields(history.records(), self._build, self._conflicts))
        yield from self._judge(self._conflicts, history.readable, verdict)
        for type_, error in self.search.failures.items():
            text = f"the rows of {type_} cannot be checked"
            verdict.findings.append(Finding(Difference("breaking", text, error)))
        marks = _forced_marks(verdict.findings) or self._marks
        verdict.absent.setdefault(self._digest, set()).update(marks)
        return verdict

    def _compare(self) -> Task[None]:
        """Update `_conflicts`. Another member with the same build does not change them."""
        entries = self.history.readable
        records = self.history.records()
        inputs = [(entry.digest, entry.absent, entry.members > 0) for entry in entries]
        if inputs == self._compared:
            return
        self._compared = inputs
        self._conflicts = []
        self._marks = set()
        for index in reversed(range(len(records))):
            if entries[index].digest != self._digest:
                self._conflicts += conflicts_with(records, index, self._build, self._marks)
                yield 0.0

    def _judge(
        self, conflicts: Sequence[Conflict], entries: Sequence[Entry], verdict: Verdict
    ) -> Task[None]:
        """Search for the evidence of `conflicts`, and add the results to `verdict`."""
        pending = [
            (entries[conflict.record], item)
            for conflict in conflicts
            for item in conflict.evidence
            if (entries[conflict.record].digest, entries[conflict.record].used, item)
            not in self._searched
        ]
        results = yield from self.search.find({item for _, item in pending} - {*self._examples})
        self._examples.update((item, example) for item, example in results.items() if example)
        for entry, item in pending:
            # A member that ran when the search began may have changed rows that it has passed.
            is_absent = not (entry.members or item in results or item in self._examples)
            self._searched[entry.digest, entry.used, item] = is_absent
        findings: dict[str, Finding] = {}
        for record, difference, evidence, is_certain in conflicts:
            digest = entries[record].digest
            used = entries[record].used
            example = next(filter(None, map(self._examples.get, evidence)), None)
            if example or is_certain:
                first = findings.setdefault(
                    difference.text, Finding(difference, example, is_certain)
                )
                # Records with the same difference can have different evidence.
                merged = tuple(sorted({*first.difference.evidence, *evidence}))
                findings[difference.text] = Finding(
                    first.difference._replace(evidence=merged),
                    first.example or example,
                    first.is_live,
                )
            absent = verdict.absent.setdefault(digest, set())
            absent.update(item for item in evidence if self._searched[digest, used, item])
        verdict.findings.extend(findings.values())


def _forced_marks(findings: Sequence[Finding]) -> set[Evidence]:
    """Return the marks of a build that starts despite `findings`."""
    return {Evidence(FORCED) for _ in findings} | {
        Evidence(FORCED_DEFAULT, item.name, item.detail)
        for finding in findings
        for item in finding.difference.evidence
        if item.kind == WITHOUT_KEY
    }


def start_check(
    store: SqlStore, build: Schema, progress: Callable[[str, int], None]
) -> Task[Check]:
    """Read the records of `store`, and return the check of `build` against them."""
    history = History(store)
    history.schemas[build.digest] = build
    yield from history.read()
    return Check(store, build, history, progress)


async def taken_view_names(store: SqlStore, build: Schema) -> list[Difference]:
    """Return a difference for each view of the build that a foreign object keeps from starting."""
    return [
        Difference(
            "breaking",
            f"the view {entity.view.name} of {name} cannot be created: {view_catalogue.NAME_TAKEN}",
            view_catalogue.NAME_TAKEN_ADVICE,
            place=entity.place,
        )
        for name, entity in build.entities.items()
        if entity.view is not None and await view_catalogue.is_foreign(store, entity.view.name)
    ]


def read_retired_fields(store: SqlStore, build: Schema) -> Task[set[tuple[str, str]]]:
    """Return the `RETIRED_FIELDS` with which `build` reads `store`. This reads no other rows."""
    history = History(store)
    yield from history.read()
    return retired_fields(history.records(), build)
