"""The text of a state that has pages, for `meshc entities show`."""

from typing import Final

from meshc.cli.output.reports import Rejected, Report
from meshc.tools.values.term_text import term_text
from meshrt.durable.entities.pages.reading import DamagedPages, joined
from meshrt.durable.entities.pages.terms import extent_of
from meshrt.durable.store.checksums import MISMATCH, is_intact
from meshrt.durable.store.interface import Address, JournalRow
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.transfer import snapshot_of

_WHOLE_BYTES: Final = 2 << 20
"""The stored size of a state's large collections up to which `meshc entities show` prints them
whole.

Limit (entities, bytes): Each of them is cut off at `…`.
"""

# The bytes of pages after which an abbreviated state shows no further collection.
_ABBREVIATED_BYTES: Final = 64 << 10


def state_report(store: SqlStore, address: Address) -> Report:
    """Return the fields of `show` for a state, and a note if it is abbreviated. This blocks.

    The row is read again, in one snapshot with its pages. Raises `Rejected` or `StoreError`.
    """
    with snapshot_of(store) as snapshot:
        row = snapshot.state_row(address)
        if row is None or row.state is None:
            return {"state_type": None, "state": None}
        if not is_intact(row):
            raise Rejected(f"the stored state cannot be read: {MISMATCH}")
        report: Report = {"state_type": row.state_type}
        if (extent := extent_of(row.state)) is None:
            return report | {"state": term_text(row.state)}
        room = _ABBREVIATED_BYTES

        def read_page(id: int) -> bytes | None:
            nonlocal room
            if room <= 0:
                return None
            found = snapshot.pages(address, id, 1)
            if not found or found[0].position != id:
                raise _unreadable(f"page {id} is missing")
            room -= len(found[0].data)
            return _data_of(found[0])

        if extent.bytes > _WHOLE_BYTES:
            size = len(row.state) + extent.bytes
            note = f"The state has {size:,} bytes, so its large collections are cut off at `…`."
            return report | {"state": term_text(row.state, read_page), "state_note": note}
        pages = {page.position: _data_of(page) for page in snapshot.pages(address, 0, extent.pages)}
    try:
        return report | {"state": term_text(joined(row.state, pages))}
    except DamagedPages as error:
        raise _unreadable(str(error)) from None


def _data_of(page: JournalRow) -> bytes:
    if not is_intact(page):
        raise Rejected(f"page {page.position} of the stored state cannot be read: {MISMATCH}")
    return page.data


def _unreadable(reason: str) -> Rejected:
    return Rejected(f"the stored state cannot be read: {reason}. Restore the store from a backup")
