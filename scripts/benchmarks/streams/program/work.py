"""The step of Mesh."""

import model
import streaming

from meshrt.python import current_step


async def talk(text: str, count: int, ms: int) -> None:
    step, stream = current_step(), streaming.tokens()
    async for token in model.tokens(text, count, ms):
        await step.aemit(stream, token)
