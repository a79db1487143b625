"""Frames as WebSocket clients send them, right ones and wrong ones."""

from __future__ import annotations

MASK = b"\x12\x34\x56\x78"


def client_frame(kind: int, payload: bytes, *, last: bool = True, length: int = 0) -> bytes:
    """A frame. `length`: how many bytes tell its length behind the second, if not the fewest."""
    size = len(payload)
    length = length or (0 if size < 126 else 2 if size < 65536 else 8)
    second = {0: size, 2: 126, 8: 127}[length]
    head = bytes([(128 if last else 0) | kind, 128 | second])
    if length:
        head += size.to_bytes(length, "big")
    return head + MASK + bytes(byte ^ MASK[at % 4] for at, byte in enumerate(payload))
