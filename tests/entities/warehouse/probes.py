"""The probes of the bank, and the flag `hold-fill`, which stops a fill after its first batch."""

from meshrt.durable.entities.views.keeper import Keeper
from tests.entities.bank import probes as bank
from tests.entities.bank.probes import flag as flag
from tests.entities.bank.probes import record as record
from tests.entities.bank.probes import report as report
from tests.entities.bank.probes import set_flag as set_flag
from tests.entities.bank.probes import start_call as start_call


def install(holds_fill: bool) -> None:
    """Instrument the node, and set `hold-fill` to `holds_fill`."""
    can_fill = Keeper._can_fill

    def can_fill_unless_held(self: Keeper) -> bool:
        return can_fill(self) and not (flag("hold-fill") and self._rewrites.successes)

    Keeper._can_fill = can_fill_unless_held
    set_flag("hold-fill", holds_fill)
    bank.install()
