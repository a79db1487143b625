"""Read fantasy football statistics and teams from JSON, and write the week's scores as JSON."""

import json
import sys
from typing import Any

POSITIONS = ["keeper", "back", "back", "middle", "middle", "forward"]
GOAL_POINTS = {"keeper": 8, "back": 6, "middle": 5, "forward": 4}


def week_text(size: int) -> str:
    players = [
        {
            "name": f"p{n}",
            "position": POSITIONS[n % 6],
            "minutes": n * 5 % 7 * 15,
            "goals": n * n % 11 // 4,
            "booked": n % 9 == 0,
        }
        for n in range(120)
    ]
    teams = []
    for n in range(size):
        squad = [f"p{(n * 17 + k * 7) % 120}" for k in range(15)]
        teams.append(
            {
                "manager": f"m{n}",
                "captain": squad[n % 11],
                "starters": squad[:11],
                "bench": squad[11:],
            }
        )
    return json.dumps({"players": players, "teams": teams})


def points(player: dict[str, Any]) -> int:
    appearance = 2 if player["minutes"] >= 60 else 1
    penalty = 1 if player["booked"] else 0
    return appearance + player["goals"] * GOAL_POINTS[player["position"]] - penalty


def score(team: dict[str, Any], earned: dict[str, int]) -> dict[str, Any]:
    """Starters who did not play are replaced from the bench, in its order; the captain counts
    twice."""
    playing = [name for name in team["starters"] if name in earned]
    substitutes = [name for name in team["bench"] if name in earned][: 11 - len(playing)]
    total = sum(earned[name] for name in playing + substitutes)
    return {
        "manager": team["manager"],
        "points": total + earned.get(team["captain"], 0),
        "substitutes": substitutes,
    }


def run(size: int) -> str:
    week = json.loads(week_text(size))
    earned = {p["name"]: points(p) for p in week["players"] if p["minutes"] > 0}
    scores = sorted((score(team, earned) for team in week["teams"]), key=lambda s: -s["points"])
    return json.dumps(scores, separators=(",", ":"), sort_keys=True)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
