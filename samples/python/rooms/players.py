"""A script that joins a room."""

import meshc.importer
from meshrt.python import connect

meshc.importer.install("game")

from game import Room  # noqa: E402

connect(timeout=30_000)
print(Room.join("red", "ann"), Room.join("red", "bob"), Room.keys())
