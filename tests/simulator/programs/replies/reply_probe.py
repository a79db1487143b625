"""Counts of the runtime's records of replies, on the machine that calls."""


def count_records() -> int:
    """Return the number of reply addresses, and of calls that either side still tracks."""
    from meshrt.process.core.current_node import CURRENT_NODE
    from meshrt.process.core.process import ADDRESSES

    node = CURRENT_NODE.value
    assert node is not None
    return len(ADDRESSES) + len(node.open_calls._calls) + len(node.cluster.calls._calls)
