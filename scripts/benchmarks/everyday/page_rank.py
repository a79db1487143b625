import sys


def site(size):
    return {
        f"page{n}": [f"page{(n * n + i * 17 + 1) % size}" for i in range(n % 5 + 1)]
        for n in range(size)
    }


def spread(links, ranks):
    following = dict.fromkeys(ranks, 0.15 / len(links))
    for page, targets in links.items():
        share = 0.85 * ranks[page] / len(targets)
        for target in targets:
            following[target] += share
    return following


def run(size):
    links = site(size)
    ranks = dict.fromkeys(links, 1 / size)
    for _ in range(20):
        ranks = spread(links, ranks)
    best = sorted(ranks.items(), key=lambda entry: (-entry[1], entry[0]))[:10]
    return "\n".join(f"{page} {rank:.6f}" for page, rank in best)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
