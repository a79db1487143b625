"""The deadlines of a WebSocket connection's shutdown, in virtual time."""

from collections.abc import Callable

import pytest

from meshrt.web.websocket.shutdown import Departure


class Connection:
    """A connection whose client never answers. It records the time of each step."""

    def __init__(self, is_busy: Callable[[int], bool]) -> None:
        self._is_busy = is_busy
        self.now = 0
        self.steps: list[int] = []

    @property
    def is_idle(self) -> bool:
        return not self._is_busy(self.now)

    def go_away(self) -> None:
        self.steps.append(self.now)

    end_input = go_away


@pytest.mark.parametrize(
    ("busy", "close_frame", "close_event"),
    [(range(0), 0, 2), (range(3), 3, 5), (range(1, 4), 0, 5), (range(100), 4, 8)],
    ids=["idle", "busy at first", "busy with late messages", "always busy"],
)
def test_silent_client_leaves_time_for_the_close_event(
    busy: range, close_frame: int, close_event: int
) -> None:
    connection = Connection(busy.__contains__)
    departure = Departure(connection, 0)
    while departure.advance(connection.now) and connection.now < 10:
        connection.now += 1
    assert connection.steps == [close_frame, close_event]
