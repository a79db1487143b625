"""A script that watches a room."""

import meshc.importer

meshc.importer.install("game")

from game import Room  # noqa: E402

print(Room.crowd("blue").get())
with Room.crowd("blue", presence="eve") as crowd:
    for players, spectators in crowd:
        print(players, spectators)
        if players == 2:
            break
        Room.join("blue", f"player {players}")
