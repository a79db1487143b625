"""The source of the tokens for all systems."""

import asyncio
from collections.abc import AsyncIterator


def pause_of(mode: str) -> int:
    """Return the milliseconds between two tokens in a mode of the benchmark."""
    return 10 if mode == "paced" else 0


async def tokens(text: str, count: int, ms: int) -> AsyncIterator[str]:
    """Yield `text` `count` times, with a pause of `ms` milliseconds before each."""
    for _ in range(count):
        await asyncio.sleep(ms / 1000)
        yield text
