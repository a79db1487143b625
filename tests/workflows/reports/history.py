"""The log of the starts of steps, which is independent of the store."""

import os


def record_start(step: str, id: str) -> None:
    with open(os.environ["HISTORY"], "a") as file:
        file.write(f"{step} {id} {os.environ['CLIENT']} {os.getpid()}\n")
