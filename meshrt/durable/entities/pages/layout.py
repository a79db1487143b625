"""The pages of one entity.

The tree describes the last *planned* version of the state, and `unconfirmed` has every page in
which that may differ from the store. Each attempt to commit writes all of those pages. A retry and
a rollback therefore need no rule of their own: the restored state is one more new version.

A plan pauses after `_STEP` units of work, and not by the clock, so simulations stay deterministic.
Its entity starts no turn in that time, and the others commit. A deletion and an operator's upgrade
keep no page, and use new ids.
"""

from typing import Final

from meshrt.cluster.terms.codec import Unsendable
from meshrt.durable.entities.pages import reading
from meshrt.durable.entities.pages.codec import SMALL_BYTES
from meshrt.durable.entities.pages.edits import Work
from meshrt.durable.entities.pages.limits import MAX_STATE, TooLarge, too_large, unstorable
from meshrt.durable.entities.pages.plan import Place, Plan
from meshrt.durable.entities.pages.terms import Extent, root_row
from meshrt.durable.entities.pages.tree import Node
from meshrt.durable.store.checksums import journal_row
from meshrt.durable.store.interface import PAGES, Address, JournalRow
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback

# The work of one step, which takes a few milliseconds.
_STEP: Final = 4096

_NOTHING = sentinel("_NOTHING")

type PageChanges = dict[int, JournalRow | None]
"""The new row of each changed page by its id, or None if the page is deleted."""


class Layout:
    """The pages of the entity at `address`, of which the store has `pages`.

    Attributes:
        root: The data for the entity's row in the planned version.
        page_bytes: The size of the pages of that version.
        unconfirmed: The changes that the next commit must write.
    """

    def __init__(self, address: Address, pages: dict[int, bytes]) -> None:
        self._address = address
        self._next_id = max(pages, default=0) + 1
        self._start_from(None, b"", pages)

    def _start_from(self, node: Node | None, root: bytes, pages: dict[int, bytes]) -> None:
        self.root = root
        self.unconfirmed: PageChanges = {}
        self._sizes = dict(zip(pages, map(len, pages.values()), strict=True))
        self.page_bytes = sum(self._sizes.values())
        self._node = node
        self._work: Work[None] | None = None
        # The value for which the rows are complete, or for which `_work` computes them.
        self._target = _NOTHING if node is None else node.value

    @property
    def size(self) -> int:
        """The bytes of the planned version."""
        return len(self.root) + self.page_bytes

    @property
    def is_large(self) -> bool:
        """Whether the last version was too large for one row, as the next one probably is."""
        return self.size > SMALL_BYTES or self._work is not None

    @property
    def is_planning(self) -> bool:
        """Whether `advance` has paused."""
        return self._work is not None

    @preemptible_in_callback
    def decode(self, pages: dict[int, bytes], root: bytes) -> object:
        """Return the value of the stored state. Raises `UnreadableState`.

        No change has been committed before the state is decoded, so this also undoes a `clear`.
        """
        node = reading.read(root, pages)
        self._start_from(node, root, pages)
        return node.value

    def clear(self) -> None:
        """Delete all pages. The next version keeps none of them, and gets new ids."""
        deleted = self.unconfirmed | dict.fromkeys(self._sizes)
        self._start_from(None, b"", {})
        self.unconfirmed = deleted

    def advance(self, value: object) -> None:
        """Take a step towards the rows of `value`. They are complete unless `is_planning`.

        Raises `Panic` if the value cannot be stored, which changes nothing.
        """
        budget = _STEP
        while self._work is not None or self._target is not value:
            if self._work is None:
                self._work = self._plan(value)
                self._target = value
            try:
                for amount in self._work:
                    budget -= amount
                    if budget < 0:
                        return
            except Panic:
                # The work may have begun for an earlier value.
                is_current = self._target is value
                self._target = _NOTHING
                self._work = None
                if is_current:
                    raise
            self._work = None

    def confirm(self, written: PageChanges) -> None:
        """Record that the store has a former copy of `unconfirmed`."""
        self.unconfirmed = {
            number: row
            for number, row in self.unconfirmed.items()
            if written.get(number, _NOTHING) is not row
        }

    def _plan(self, value: object) -> Work[None]:
        plan = Plan(self._next_id)
        try:
            data, node = yield from plan.serialize(value, self._node, Place())
        except Unsendable as error:
            raise unstorable(error) from None
        except TooLarge as error:
            raise too_large(error.size + self._kept_bytes(plan), is_exact=False) from None
        changes: PageChanges = {}
        sizes: dict[int, int] = {}
        for number, page in plan.rows.items():
            changes[number] = None
            if page is not None:
                changes[number] = journal_row(self._address, PAGES, number, page)
                sizes[number] = len(page)
                yield 2 + len(page) // 4096
        replaced = [number for number in changes if number in self._sizes]
        extent = Extent(
            len(self._sizes) - len(replaced) + len(sizes),
            self._kept_bytes(plan) + sum(sizes.values()),
        )
        root = data if node is None else root_row(extent, data)
        # A state that is already too large may shrink.
        if (size := len(root) + extent.bytes) > max(MAX_STATE, self.size):
            raise too_large(size, is_exact=True)
        for number in replaced:
            del self._sizes[number]
        self._sizes |= sizes
        self.unconfirmed |= changes
        self.root = root
        self.page_bytes = extent.bytes
        self._next_id = plan.next_id
        self._node = node
        yield from plan.adopt()

    def _kept_bytes(self, plan: Plan) -> int:
        return self.page_bytes - sum([self._sizes.get(number, 0) for number in plan.rows])
