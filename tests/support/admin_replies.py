"""The status of an imaginary node, for the tests of the tools that read it."""

from meshrt.cluster.wire.messages import SessionStatus, StatusReply


def session_status(name: str) -> SessionStatus:
    """Return a ready session with the peer `name` that has had no traffic."""
    return SessionStatus(name, 1, "ready", False, 0, 0, 0, 0, 0, 0)


def node_status(name: str, *peers: str) -> StatusReply:
    """Return the status of the idle node `name`, which has sessions with `peers`."""
    return StatusReply(1, name, 1, 0, 0, tuple(map(session_status, peers)), (), (), 0, 0, 0, 0)
