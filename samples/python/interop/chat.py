"""The dataclass to which bound.mpl binds a struct."""

from dataclasses import dataclass


@dataclass
class Message:
    text: str
    author: str | None = None
