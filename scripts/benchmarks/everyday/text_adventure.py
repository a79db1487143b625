"""Interpret text adventure commands: walking, taking, dropping and unlocking doors."""

import sys
from dataclasses import dataclass

ROOMS = ["hall", "library", "cellar", "garden", "tower", "crypt"]
THINGS = ["lamp", "key", "rope", "book", "coin"]
EXITS = {
    "hall": {"north": "library", "east": "garden", "down": "cellar"},
    "library": {"south": "hall", "up": "tower"},
    "cellar": {"up": "hall", "north": "crypt"},
    "garden": {"west": "hall"},
    "tower": {"down": "library"},
    "crypt": {"south": "cellar"},
}
NEEDS = {"tower": "key", "crypt": "lamp"}


def command(n: int) -> str:
    luck = (n * n * 31 + n * 17) % 1009
    match luck % 8:
        case 0 | 1 | 2:
            return f"go {['north', 'south', 'east', 'west', 'up', 'down'][luck // 8 % 6]}"
        case 3 | 4:
            return f"Take the {THINGS[luck // 8 % 5]}"
        case 5:
            return f"drop {THINGS[luck // 8 % 5]}"
        case 6:
            return "look"
        case _:
            return ["inventory", "sing a song"][luck // 8 % 2]


@dataclass
class Game:
    room: str
    places: dict[str, str]

    def things_in(self, place: str) -> str:
        found = [thing for thing, here in self.places.items() if here == place]
        return ", ".join(found) or "nothing"

    def walk(self, direction: str) -> str:
        room = EXITS[self.room].get(direction)
        if room is None:
            return f"There is no way {direction}."
        thing = NEEDS.get(room)
        if thing and self.places[thing] != "bag":
            return f"You need the {thing}."
        self.room = room
        return f"You enter the {room}."

    def move(self, thing: str, source: str, target: str) -> str:
        if self.places.get(thing) != source:
            return f"There is no {thing} in the {source}."
        self.places[thing] = target
        return f"The {thing} is now in the {target}."

    def obey(self, line: str) -> str:
        match [word for word in line.lower().split() if word != "the"]:
            case ["go", direction]:
                return self.walk(direction)
            case ["take", thing]:
                return self.move(thing, self.room, "bag")
            case ["drop", thing]:
                return self.move(thing, "bag", self.room)
            case ["look"]:
                return f"In the {self.room} you see {self.things_in(self.room)}."
            case ["inventory"]:
                return f"You carry {self.things_in('bag')}."
            case _:
                return "I do not understand."


def run(size: int) -> str:
    game = Game("hall", dict(zip(THINGS, ROOMS, strict=False)))
    return "\n".join(f"> {line}\n{game.obey(line)}" for line in map(command, range(size)))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
