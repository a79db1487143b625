"""Jobs that run only while this member is certain to be in the store.

`hold` runs a job under a named lease, and `start_while_member` starts one without a name. The job
exits with the reason `LOST` when the membership is in doubt.
"""

from meshrt.entities.lease_driver import LOST, hold, start_while_member
from meshrt.entities.runtime import is_isolated

__all__ = ["LOST", "hold", "is_isolated", "start_while_member"]
