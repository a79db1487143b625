"""The actor that doubler.mpl spawns."""

from meshrt.python import receive, send


async def doubler(name):
    while True:
        sender, n = await receive()
        send(sender, f"{name}: {2 * n}")
