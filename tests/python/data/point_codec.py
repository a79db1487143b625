"""A class and its codec for the `:data` type of main.mpl."""


class Points:
    def __init__(self, *values):
        self.values = list(values)


def encode(points):
    return "not bytes" if points.values == ["text"] else bytearray(points.values)


def decode(data):
    if data == b"\xff":
        raise ValueError("malformed points")
    return "not points" if data == b"\xfe" else Points(*data)


def count(size):
    return Points(*[1] * size)
