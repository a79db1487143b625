"""The opening of listening sockets."""

import socket

import pytest

from meshrt.process.sockets.listener import listen


@pytest.mark.parametrize(
    ("port", "address"),
    [(65536, ""), (-1, "127.0.0.1"), (0, "127.0.0.1\0"), (0, "ä" * 70), (0, "\ud800")],
    ids=["large port", "negative port", "null character", "long label", "surrogate"],
)
def test_invalid_argument_fails_like_bind_and_leaves_no_socket_open(
    port: int, address: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with socket.socket() as stream, pytest.raises((OverflowError, TypeError)) as expected:
        stream.bind((address, port))
    created: list[socket.socket] = []

    class Recorded(socket.socket):
        def __init__(self, *arguments: int) -> None:
            super().__init__(*arguments)
            created.append(self)

    monkeypatch.setattr(socket, "socket", Recorded)
    with pytest.raises(expected.type) as raised:
        listen(port, address)
    assert str(raised.value) == str(expected.value)
    assert [stream for stream in created if stream.fileno() >= 0] == []
