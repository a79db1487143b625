import sys
from dataclasses import dataclass


@dataclass
class Sample:
    features: list[float]
    ripe: bool


@dataclass
class Split:
    feature: int
    limit: float
    below: "Split | bool"
    above: "Split | bool"


def sample(n):
    features = [(n * n + n * k) * k % 101 / 101 for k in (37, 59, 83)]
    score = features[0] + features[1] * features[2]
    return Sample(features, score > 0.7 or n % 23 == 0)


def impurity(samples):
    if not samples:
        return 0.0
    ripe = sum(s.ripe for s in samples)
    return ripe * (1 - ripe / len(samples))


def divide(samples, feature, limit):
    below, above = [], []
    for s in samples:
        (below if s.features[feature] < limit else above).append(s)
    return below, above


def grow(samples, depth):
    if depth == 0 or impurity(samples) == 0:
        return sum(s.ripe for s in samples) * 2 > len(samples)

    def cost(question):
        below, above = divide(samples, *question)
        return impurity(below) + impurity(above)

    questions = [(feature, limit) for feature in range(3) for limit in (0.2, 0.4, 0.6, 0.8)]
    feature, limit = min(questions, key=cost)
    below, above = divide(samples, feature, limit)
    return Split(feature, limit, grow(below, depth - 1), grow(above, depth - 1))


def predict(tree, features):
    while isinstance(tree, Split):
        tree = tree.below if features[tree.feature] < tree.limit else tree.above
    return tree


def show(tree):
    if isinstance(tree, Split):
        return f"(x{tree.feature} < {tree.limit} ? {show(tree.below)} : {show(tree.above)})"
    return "ripe" if tree else "green"


def run(size):
    samples = [sample(n) for n in range(size * 2)]
    tree = grow(samples[:size], 5)
    right = sum(predict(tree, s.features) == s.ripe for s in samples[size:])
    return f"{right} of {size} right with {show(tree)}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
