"""Read game animations from JSON, shelf-pack their frames, and write the atlas as JSON."""

import json
import sys
from dataclasses import dataclass, field
from typing import Any

MOVES = ["idle", "walk", "jump", "attack"]
SHEET_WIDTH = 512

Frame = dict[str, int]


@dataclass
class Sheet:
    x: int = 0
    y: int = 0
    bottom: int = 0
    sprites: dict[str, Frame] = field(default_factory=dict)

    def place(self, name: str, frame: Frame) -> None:
        width, height = frame["width"], frame["height"]
        if self.x + width > SHEET_WIDTH:
            self.x, self.y = 0, self.bottom
        self.sprites[name] = {"x": self.x, "y": self.y, "width": width, "height": height}
        self.x += width
        self.bottom = max(self.bottom, self.y + height)


def animation_json(n: int) -> dict[str, Any]:
    frames = []
    for k in range(3 + n % 5):
        frame = {"width": 16 + (n * 11 + k * 5) % 48, "height": 24 + (n * 7 + k * k) % 40}
        if k % 3 == 0:
            frame["millis"] = 60 + n % 4 * 30
        frames.append(frame)
    return {"name": f"hero{n // 4}/{MOVES[n % 4]}", "frames": frames}


def run(size: int) -> str:
    animations = json.loads(json.dumps([animation_json(n) for n in range(size)]))
    frames = [
        (f"{animation['name']}/{k}", frame)
        for animation in animations
        for k, frame in enumerate(animation["frames"])
    ]
    sheet = Sheet()
    for name, frame in sorted(frames, key=lambda entry: -entry[1]["height"]):
        sheet.place(name, frame)
    durations = {
        animation["name"]: sum(frame.get("millis", 100) for frame in animation["frames"])
        for animation in animations
    }
    atlas = {"height": sheet.bottom, "sprites": sheet.sprites, "durations": durations}
    return json.dumps(atlas, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
