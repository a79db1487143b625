"""A stand-in for the store that holds the rows of one paged state."""

from meshrt.cluster.terms.stored import decode_state
from meshrt.durable.entities.pages import reading
from meshrt.durable.entities.pages.layout import Layout
from meshrt.durable.entities.pages.terms import Extent, extent_of

ADDRESS = ("Box", b"sa")


class PagedRows:
    """The committed root and pages of a state, and the layout that writes them.

    Attributes:
        written, dropped: The pages that the last commit has written and deleted.
        steps: The number of steps of the last plan.
    """

    def __init__(self, value):
        self.layout = Layout(ADDRESS, {})
        self.root = b""
        self.pages = {}
        self.store(value)

    def plan(self, value):
        self.steps = 1
        self.layout.advance(value)
        while self.layout.is_planning:
            self.steps += 1
            self.layout.advance(value)

    def store(self, value):
        """Plan and commit a new version, and return the number of rows that this has touched."""
        self.plan(value)
        changes = self.layout.unconfirmed.copy()
        self.written = {number: row.data for number, row in changes.items() if row is not None}
        self.dropped = [number for number, row in changes.items() if row is None]
        self.root = self.layout.root
        self.pages |= self.written
        for number in self.dropped:
            self.pages.pop(number, None)
        self.layout.confirm(changes)
        return len(changes)

    def decoded(self):
        """Return the state in the committed rows, whose root must have the right extent."""
        if not self.pages:
            return decode_state(self.root)
        assert extent_of(self.root) == Extent(len(self.pages), sum(map(len, self.pages.values())))
        return reading.read(self.root, self.pages).value

    def activate(self):
        """Continue with a new layout, as after a restart, and return the state."""
        self.layout = Layout(ADDRESS, self.pages)
        if not self.pages:
            return decode_state(self.root)
        return self.layout.decode(self.pages.copy(), self.root)
