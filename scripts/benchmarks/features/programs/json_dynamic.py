"""Parse a JSON response and read a few values by path."""

import json


def run(n: int) -> str:
    days = ", ".join(f'{{"day": {d}, "max": 21.5, "sky": "clear"}}' for d in range(8))
    total = 0
    for i in range(n):
        reply = json.loads(f'{{"id": {i}, "city": {{"name": "Oslo"}}, "days": [{days}]}}')
        total += reply["id"] + len(reply["city"]["name"]) + reply["days"][5]["day"]
    return str(total)
