"""Construction of valid and invalid WebSocket client frames."""

MASK = b"\x12\x34\x56\x78"


def client_frame(kind: int, payload: bytes, *, last: bool = True, length: int = 0) -> bytes:
    """Return a masked frame with the opcode `kind`.

    `length` is the size of the extended payload length field, 2 or 8 bytes. By default the frame
    uses the shortest encoding.
    """
    size = len(payload)
    length = length or (0 if size < 126 else 2 if size < 65536 else 8)
    second = {0: size, 2: 126, 8: 127}[length]
    head = bytes([(128 if last else 0) | kind, 128 | second])
    if length:
        head += size.to_bytes(length, "big")
    return head + MASK + bytes(byte ^ MASK[at % 4] for at, byte in enumerate(payload))
