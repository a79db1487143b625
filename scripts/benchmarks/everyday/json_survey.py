import json
import sys
from collections import defaultdict

QUESTIONS = ["pay", "tools", "growth", "balance", "leadership"]


def document(n):
    scores = ", ".join(
        f'"{question}": {(n * n + i * 31 + n // 3) % 11}'
        for i, question in enumerate(QUESTIONS)
        if (n + i) % 7 != 0
    )
    comment = f'"More light in room {n % 30}"' if n % 4 == 0 else "null"
    return f'{{"team": "team {n % 13}", "scores": {{{scores}}}, "comment": {comment}}}'


def net_score(scores):
    return sum(score >= 9 for score in scores) - sum(score <= 6 for score in scores)


def summary(team, responses):
    return {
        "team": team,
        "comments": sum(r["comment"] is not None for r in responses),
        "net_scores": {
            question: net_score(
                [r["scores"][question] for r in responses if question in r["scores"]]
            )
            for question in QUESTIONS
        },
    }


def run(size):
    responses = [json.loads(document(n)) for n in range(size)]
    by_team = defaultdict(list)
    for response in responses:
        by_team[response["team"]].append(response)
    summaries = [summary(team, group) for team, group in by_team.items()]
    summaries.sort(key=lambda s: (-sum(s["net_scores"].values()), s["team"]))
    return json.dumps(summaries, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
