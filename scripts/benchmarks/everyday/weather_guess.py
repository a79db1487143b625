import math
import sys

KINDS = ["sunny", "cloudy", "rainy"]
CHANGE = {
    "sunny": {"sunny": 0.71, "cloudy": 0.22, "rainy": 0.07},
    "cloudy": {"sunny": 0.26, "cloudy": 0.45, "rainy": 0.29},
    "rainy": {"sunny": 0.11, "cloudy": 0.31, "rainy": 0.58},
}
HABIT = {
    "sunny": {"walk": 0.62, "shop": 0.19, "read": 0.19},
    "cloudy": {"walk": 0.23, "shop": 0.54, "read": 0.23},
    "rainy": {"walk": 0.13, "shop": 0.13, "read": 0.74},
}


def best_before(scores, today):
    def score(before):
        return scores[before] + math.log(CHANGE[before][today])

    before = max(KINDS, key=score)
    return before, score(before)


def step(scores, activity):
    following, links = {}, {}
    for today in KINDS:
        links[today], score = best_before(scores, today)
        following[today] = score + math.log(HABIT[today][activity])
    return following, links


def run(size):
    diary = [["walk", "shop", "read"][(day // 5 + day * day % 7 // 4) % 3] for day in range(size)]
    scores = dict.fromkeys(KINDS, 0.0)
    trail = []
    for activity in diary:
        scores, links = step(scores, activity)
        trail.append(links)
    last = max(KINDS, key=scores.get)
    days = [last]
    for links in reversed(trail):
        days.append(links[days[-1]])
    days.reverse()
    return f"{scores[last]:.3f} {''.join(day[0].upper() for day in days[1:])}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
