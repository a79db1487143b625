"""Read flight itineraries from JSON, and write flight times and risky connections as JSON."""

import json
import sys
from itertools import pairwise
from typing import Any

AIRPORTS = ["LHR", "JFK", "DXB", "SIN", "FRA", "DEL", "GRU"]
UTC_OFFSETS = {"LHR": 0, "JFK": -300, "DXB": 240, "SIN": 480, "FRA": 60, "DEL": 330, "GRU": -180}
SHORTEST_CHANGES = {"LHR": 90, "JFK": 120, "DEL": 100}

Document = dict[str, Any]


def stop_json(place: int, utc: int) -> Document:
    airport = AIRPORTS[place % 7]
    day, minute = divmod(utc + UTC_OFFSETS[airport], 1440)
    return {"airport": airport, "day": day, "time": f"{minute // 60:02}:{minute % 60:02}"}


def journey_json(n: int) -> Document:
    legs = []
    for k in range(2 + n % 3):
        start = 1440 + n * 95 + k * 700
        stop = start + 180 + (n * 83 + k * 211) % 500
        legs.append(
            {
                "flight": f"MX{100 + (n * 7 + k) % 800}",
                "departure": stop_json(n + k * 2, start),
                "arrival": stop_json(n + k * 2 + 2, stop),
            }
        )
    return {"booking": f"B{1000 + n}", "legs": legs}


def utc(stop: Document) -> int:
    hours, minutes = map(int, stop["time"].split(":"))
    day: int = stop["day"]
    return day * 1440 + hours * 60 + minutes - UTC_OFFSETS[stop["airport"]]


def warning(inbound: Document, outbound: Document) -> str | None:
    airport = inbound["arrival"]["airport"]
    wait = utc(outbound["departure"]) - utc(inbound["arrival"])
    if wait < SHORTEST_CHANGES.get(airport, 60):
        return f"only {wait} minutes for {outbound['flight']} in {airport}"
    if wait > 300 and outbound["departure"]["day"] > inbound["arrival"]["day"]:
        return f"a night in {airport}"
    return None


def review(journey: Document) -> Document:
    legs = journey["legs"]
    flying = sum(utc(leg["arrival"]) - utc(leg["departure"]) for leg in legs)
    route = [legs[0]["departure"]["airport"], *(leg["arrival"]["airport"] for leg in legs)]
    return {
        "booking": journey["booking"],
        "route": "-".join(route),
        "flying": f"{flying // 60}h{flying % 60:02}",
        "warnings": [text for a, b in pairwise(legs) if (text := warning(a, b))],
    }


def run(size: int) -> str:
    journeys = json.loads(json.dumps([journey_json(n) for n in range(size)]))
    reviews = [review(journey) for journey in journeys]
    return json.dumps(reviews, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
