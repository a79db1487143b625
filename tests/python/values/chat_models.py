"""The pydantic models to which `bound.mpl` binds its structs."""

from __future__ import annotations  # noqa: TID251 (applications still have it)

from enum import Enum
from typing import Literal

from pydantic import AliasPath, BaseModel, Field


class Size(Enum):
    SMALL = 1


class Prompt(BaseModel, strict=True, extra="allow"):
    max_tokens: int = Field(alias="maxTokens", gt=0)
    sizes: list[Size]
    choice: Choice | None = None


class Choice(BaseModel):
    kind: Literal["text"] = Field(validation_alias=AliasPath("kinds", 0))


class Patch(BaseModel):
    text: str | None = None
    is_open: bool = True
    title: str | None = None
    tags: list[str] = Field(default_factory=list)
