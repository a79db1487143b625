"""The codec of the `:data` type in half.mpl."""

from fractions import Fraction


def encode(value: Fraction) -> bytes:
    return f"{value.numerator}/{value.denominator}".encode()


def decode(data: bytes) -> Fraction:
    return Fraction(*map(int, data.split(b"/")))
