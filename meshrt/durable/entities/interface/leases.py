"""Jobs that run only while this member is in the store.

`hold` runs a job under a named lease, and `start_while_member` starts one without a name. The job
exits with the reason `LOST` when the membership is in doubt. A job of `start_until_evicted`
continues for as long as no other member can take it over.
"""

from meshrt.durable.entities.lease_driver import LOST, hold, is_certain, start_while_member
from meshrt.durable.entities.member_jobs import LOSSES, Loss, start_until_evicted
from meshrt.durable.entities.runtime import is_isolated

__all__ = [
    "LOSSES",
    "LOST",
    "Loss",
    "hold",
    "is_certain",
    "is_isolated",
    "start_until_evicted",
    "start_while_member",
]
