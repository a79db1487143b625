import json
import math
import sys
from itertools import pairwise


def recording(size):
    tours = []
    for n in range(size):
        fixes = []
        for i in range(n % 9 + 8):
            height = "null" if (n + i) % 7 == 0 else 400 + (n + i * i * 13) % 90
            place = f'"lat": 47.{100 + (n + i * 7) % 800}, "lon": 8.{100 + n * i % 800}'
            fixes.append(f'{{{place}, "height": {height}}}')
        tours.append(f'{{"name": "tour {n}", "fixes": [{", ".join(fixes)}]}}')
    return f"[{', '.join(tours)}]"


def distance(a, b):
    north = (b["lat"] - a["lat"]) * 111_200
    east = (b["lon"] - a["lon"]) * 111_200 * math.cos(a["lat"] * math.pi / 180)
    return math.sqrt(north * north + east * east)


def summary(tour):
    length = sum(distance(a, b) for a, b in pairwise(tour["fixes"]))
    heights = [fix["height"] for fix in tour["fixes"] if fix["height"] is not None]
    climb = sum(high - low for low, high in pairwise(heights) if high > low)
    return {"name": tour["name"], "metres": math.floor(length + 0.5), "climb": climb}


def run(size):
    summaries = [summary(tour) for tour in json.loads(recording(size))]
    summaries.sort(key=lambda one: (-one["climb"], one["metres"]))
    return json.dumps(summaries, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
