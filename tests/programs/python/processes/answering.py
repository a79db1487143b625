"""A Python actor for `asked_python_actor.mpl`."""

from meshrt.python import receive


async def name_types() -> None:
    """Reply to each request with the Python type of its value."""
    while True:
        value, reply = await receive()
        reply.send(type(value).__name__)
