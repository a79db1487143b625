"""The counts of rare events in this run, by qualified definition. They become metrics."""

from collections import Counter
from typing import Final

from meshrt.process.core.run_state import per_run

CRASHES: Final[Counter[str]] = per_run(Counter())
RESTARTS: Final[Counter[str]] = per_run(Counter())
CALL_TIMEOUTS: Final[Counter[str]] = per_run(Counter())
