"""`Watch`: values that a key computes from its state, and that any process can follow."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.process.behaviours.subscriptions import check_functions
from meshrt.process.core.process import current
from meshrt.values.preemption_marks import preemptible_passthrough
lazy from meshrt.cluster.watches import subscriptions
lazy from meshrt.cluster.watches.definition import Watch
lazy from meshrt.process.core.process import Process


@mesh("Watch.get", "(Watch<T>) -> T", suspends=True, options=("timeout",))
@preemptible_passthrough
def get(me: Process, watch: Watch, *, timeout: int | None = None) -> Generator[Any, Any, Any]:
    """Return the current value of a watch, which reflects every call that has returned.

    This starts the key. It fails like a call of that key, also if the body of the watch panics, and
    has the same default timeout. The option `timeout:` sets another in milliseconds. An `as:` value
    has no effect.

    Example: Watch.get(Board.page("red"))  # => 0
    """
    return (yield from watch.get(me, timeout))


@mesh("Watch.subscribe", "(Watch<T>, (T) -> M) -> ()", process=True)
def subscribe(watch: Watch, wrap: Callable[[Any], Any]) -> None:
    """Send the calling process `wrap(value)` for the current value of a watch and for later ones.

    A new value replaces an unread one, so a slow process skips values, but always gets the last.
    The subscription survives moves of the watched key and failures of its node. It ends with the
    calling process, which crashes if the watch or `wrap` panics. A key that subscribes only loses
    the subscription then, as it does when it loses its state.

    `wrap` is usually a variant of the caller's message type. If the caller is a key of a sharded
    service, `wrap` must be the name of a variant.

    Subscribing again to an equal watch replaces `wrap` and the `as:` value, and sends the current
    value again. If both are unchanged, an unread value keeps its place and serves as that value.
    The call is allowed where `receive` is, and in a service that has a `receive`.

    Example: Watch.subscribe(Board.page("red"), Counted)
             receive do event -> event end  # => Counted(0)
    """
    check_functions("Watch.subscribe", wrap)
    subscriptions.subscribe(current(), watch, wrap)


@mesh("Watch.unsubscribe", "(Watch<T>) -> ()", process=True)
def unsubscribe(watch: Watch) -> None:
    """End the calling process's subscription to an equal watch, and discard its unread value.

    Does nothing without such a subscription. The `as:` values need not be equal.

    Example: Watch.unsubscribe(Board.page("red"))
    """
    subscriptions.unsubscribe(current(), watch)
