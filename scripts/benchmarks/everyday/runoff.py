import sys
from collections import Counter

CANDIDATES = ["Ada", "Ben", "Cleo", "Dev", "Eva", "Finn", "Gus", "Hana", "Ivo", "Jo"]


def make_ballot(voter):
    choices = [
        CANDIDATES[(voter * voter + rank * (voter % 11 + 1) * 13) % 89 % len(CANDIDATES)]
        for rank in range(2 + voter % 5)
    ]
    return list(dict.fromkeys(choices))


def tally(ballots, running):
    votes = Counter()
    for ballot in ballots:
        for name in ballot:
            if name in running:
                votes[name] += 1
                break
    return sorted(((name, votes[name]) for name in running), key=lambda row: (-row[1], row[0]))


def run(size):
    ballots = [make_ballot(voter) for voter in range(size)]
    running = set(CANDIDATES)
    lines = []
    while True:
        standing = tally(ballots, running)
        lines.append(", ".join(f"{name} {count}" for name, count in standing))
        leader, most = standing[0]
        if 2 * most > sum(count for _, count in standing):
            return "\n".join([*lines, f"{leader} is elected"])
        weakest, _ = standing[-1]
        running.remove(weakest)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
