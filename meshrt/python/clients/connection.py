"""The connection of a Python program to a cluster, as a client."""

from datetime import timedelta
from time import monotonic

from meshrt.cluster.clients.client.background import BackgroundClient
from meshrt.cluster.clients.client.current import (
    HOST_CLIENT,
    TEST_WITHOUT_FIXTURE,
    Client,
    is_client,
)
from meshrt.cluster.clients.client.requests import Delivery, Request
from meshrt.cluster.clients.client.target import InvalidTarget, checked_token, parse_target
from meshrt.cluster.wire.names import is_loopback
from meshrt.cluster.wire.statuses import OK, REFUSED, with_timeout
from meshrt.process.behaviours.subscriptions import FEEDS, HAS_SUBSCRIBERS
from meshrt.process.core.entity_runtime import is_node_or_host
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.groups import MEMBERS
from meshrt.program.startup import check_host_settings
from meshrt.python.calls.guest_code import is_guest_code
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.errors import ClientError, ClusterUnreachable, NotConnected, unit_advice
from meshrt.python.exception_mapping import client_error_class
from meshrt.system.connect_policy import CONNECT_POLICY
from meshrt.system.threads import check_thread_can_wait
lazy from meshrt.cluster.clients.client.groups import unsubscribed_members


def connect(
    address: str | None = None,
    *,
    token: str | None = None,
    cookie: str | None = None,
    timeout: int | timedelta = 5000,
    wait: bool = True,
) -> None:
    """Make this program a client of a cluster. It then hosts nothing, and opens no store.

    The client reconnects by itself, and also works in a forked child. Calling this again with the
    same arguments only checks the connection. Other arguments replace the client. Under pytest,
    the calls use the test's fixture instead, unless a test without one passes a loopback address
    and a cookie, or `--mesh-connect` is set. In Python code that Mesh code imports or calls, this
    function does nothing.

    Args:
        address: `HOST:PORT` of a node or of a TCP load balancer, or several of them with commas in
            between. The default is `MESH_CONNECT`, and the default port is 4370.
        token: A token from `meshc token`, which permits only the calls that it names. The default
            is `MESH_TOKEN`, or the contents of `MESH_TOKEN_FILE` at each connection attempt.
        cookie: The cluster's cookie, which gives full control of the cluster, or a token in its
            place. Without a token, the default is `MESH_CLUSTER_COOKIE`, or the contents of
            `MESH_CLUSTER_COOKIE_FILE`, or else the cookie that `meshc run --nodes` has saved for
            a loopback address.
        timeout: The milliseconds or the `timedelta` for which to try to reach a node.
        wait: Whether to connect now. Otherwise the first call connects.

    Raises:
        NotConnected: The address, the token or the cookie is missing or invalid.
        ClusterUnreachable: No node has answered in time.
        AuthenticationFailed: The nodes reject the token, the cookie, the certificate or the
            cluster name.
        IncompatibleBuild: The nodes have an incompatible version of Mesh.
        ClientError: This program is a node, hosts entities, or has local members of a group. Or it
            cannot start a thread.

    After the three failures of the connection, the program is still a client, and later calls try
    again.
    """
    if isinstance(timeout, timedelta):
        timeout = to_timeout(timeout)
    if timeout.__class__ is not int or timeout <= 0:
        raise ValueError(f"the timeout must be whole milliseconds, such as 5000, not {timeout!r}")
    for name, value in (("address", address), ("token", token), ("cookie", cookie)):
        if not isinstance(value, str | None):
            raise TypeError(f"the {name} must be a string, not {type(value).__name__}")
    if token is not None and cookie is not None:
        raise TypeError("pass either a token or a cookie")
    check_host_settings()
    if TEST_MODE.is_active or CONNECT_POLICY.mode == "ignore":
        # The application under test uses the entities of the test.
        return
    if is_guest_code():
        return
    if is_node_or_host():
        raise ClientError(
            "this program is a node or hosts entities, so it cannot be a client. Call `connect` "
            "before the first call, and remove `Node.start`"
        )
    if CONNECT_POLICY.mode == "refuse" and not _names_local_nodes(address, token or cookie):
        # The program must still be a client, or else it would host the store in `MESH_STORE`.
        HOST_CLIENT[None] = TEST_WITHOUT_FIXTURE
        return
    if FEEDS:
        raise ClientError(HAS_SUBSCRIBERS)
    if not is_client() and _has_local_members():
        raise ClientError(
            "this program has members of a group, which would get no messages from the cluster. "
            "Call `connect` before the first `subscribe` or `Group.join`"
        )
    try:
        target = parse_target(address, cookie if token is None else checked_token(token))
    except InvalidTarget as error:
        raise NotConnected(str(error)) from None
    client = previous = HOST_CLIENT.get(None)
    if client is None or client.target != target:
        client = HOST_CLIENT[None] = BackgroundClient(target)
        if previous is not None:
            previous.close()
    if wait:
        wait_for_node(client, timeout)


def _names_local_nodes(address: str | None, cookie: str | None) -> bool:
    if not CONNECT_POLICY.allows_local_nodes or address is None or cookie is None:
        return False
    try:
        return all(is_loopback(name.host) for name in parse_target(address, cookie).addresses)
    except InvalidTarget:
        return False


def wait_for_node(client: Client, timeout: int) -> None:
    """Wait up to `timeout` milliseconds for a node's answer. Raises a `ClientError` without one."""
    deadline = monotonic() + timeout / 1000
    check_thread_can_wait()
    future = client.submit(Request("hello", (), timeout / 1000, Delivery.REPEATABLE))
    try:
        status, text = future.result()
    finally:
        future.cancel()
    if status == REFUSED:
        raise ClientError(text)
    if status != OK:
        if (cls := client_error_class(status)) is None and monotonic() >= deadline:
            text = with_timeout(status, text, timeout / 1000) + unit_advice(timeout)
        raise (cls or ClusterUnreachable)(text)


def disconnect() -> None:
    """Close the client, if there is one. Open calls have 2 seconds to finish.

    A program need not call this before it exits.
    """
    if CONNECT_POLICY.mode != "ignore" and (client := HOST_CLIENT.pop(None, None)) is not None:
        client.close()


def _has_local_members() -> bool:
    if not MEMBERS:
        return False
    return bool(unsubscribed_members())
