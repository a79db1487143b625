"""A source of events for events.mpl."""

import threading


def watch(process):
    """Return immediately, and send three events from another thread."""
    threading.Thread(target=lambda: [process.send(n) for n in range(3)]).start()
