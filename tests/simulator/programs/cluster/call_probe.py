"""Counts of the runtime's records of remote calls, on the machine that calls."""


def count_records() -> int:
    """Return the number of calls that the node tracks, as the caller or as the server."""
    from meshrt.process.core.current_node import CURRENT_NODE

    node = CURRENT_NODE.value
    assert node is not None
    tables = node.open_calls._calls, node.cluster.calls._calls, node._requests._timed_out
    return sum(map(len, tables))
