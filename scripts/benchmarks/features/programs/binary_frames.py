"""Pack messages into frames with a length and a checksum, and unpack them."""


def checksum(data: bytes | bytearray) -> int:
    return sum(data) % 256


def pack(text: str) -> bytes:
    body = text.encode()
    return bytes([len(body), checksum(body)]) + body


def unpack(data: bytearray) -> list[str]:
    at, texts = 0, []
    while at + 1 < len(data):
        size = data[at]
        body = data[at + 2 : at + 2 + size]
        if checksum(body) != data[at + 1]:
            raise ValueError("bad checksum")
        texts.append(body.decode())
        at += 2 + size
    return texts


def run(n: int) -> str:
    data = bytearray()
    for i in range(n):
        data += pack(f"sensor {i % 40} reads {i}")
    texts = unpack(data)
    return f"{len(data)} {len(texts)} {texts[-1]}"
