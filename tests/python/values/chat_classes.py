"""The classes to which `bound.mpl` binds its structs."""

from __future__ import annotations  # noqa: TID251 (applications still have it)

from dataclasses import dataclass, field
from enum import Enum
from functools import cached_property
from threading import Lock
from typing import NotRequired, TypedDict


class Role(Enum):
    USER = "user"


class Usage(TypedDict):
    type: str | None
    tokens: NotRequired[int]


class Edit(TypedDict, total=False):
    text: str | None
    extra: object
    title: str | None


@dataclass(frozen=True, kw_only=True, slots=True)
class Message:
    role: Role | None
    replies: tuple[Message, ...] = ()
    usage: Usage | None = None
    views: int = field(init=False, default=0)
    labels: list[str] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True, slots=True)
class Signed(Message):
    author: str


def count_token(usage: Usage, copies: bool) -> Usage:
    usage["tokens"] = 1
    return {**usage} if copies else usage


class Urgent(Message):
    """A subclass without further fields."""


@dataclass
class Cart:
    total: int

    def __post_init__(self) -> None:
        self.discount = 0
        self.lock = Lock()

    @cached_property
    def label(self) -> str:
        return str(self.total)
