"""The failure of an entry says whether its handler has run."""

from unittest.mock import Mock

import pytest

from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.entries import Entry, Invoke, OpenCall
from meshrt.values.failure import Cause, Failure


@pytest.mark.parametrize("cause", [Cause.BLOCKED, Cause.UNAVAILABLE, Cause.OVERLOADED])
def test_call_that_awaits_a_later_reply_never_counts_as_unhandled(cause: Cause) -> None:
    host = Mock()
    for operation in Invoke(("Main.Room", "wait", "()"), ()), OpenCall(7, "wait"):
        Instances.refuse(host, Entry(operation, request=1), Failure(cause, "the reason"))
    failures = [call.args[0] for call in host._callers.of.return_value.fail.call_args_list]
    assert failures == [Failure(cause, "the reason"), Failure(Cause.NO_REPLY, "the reason")]
