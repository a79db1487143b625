import math
import sys
from functools import cache

PER_YEAR = 12


def pedigree(years):
    parents = {}
    for n in range(PER_YEAR, years * PER_YEAR):
        before = (n // PER_YEAR - 1) * PER_YEAR
        parents[n] = (before + (n * n + n // 5) % 6 * 2, before + (n * 5 + n // 7) % 6 * 2 + 1)
    return parents


def run(size):
    parents = pedigree(size)

    def kinship(a, b):
        return work_out(min(a, b), max(a, b))

    @cache
    def work_out(older, younger):
        if younger not in parents:
            return 0.5 if older == younger else 0.0
        sire, dam = parents[younger]
        if older == younger:
            return (1 + kinship(sire, dam)) / 2
        return (kinship(older, sire) + kinship(older, dam)) / 2

    young = range((size - 1) * PER_YEAR, size * PER_YEAR)
    rams = [n for n in young if n % 2 == 0]
    ewes = [n for n in young if n % 2 == 1]
    lines = []
    for ewe in ewes:
        value, ram = min((kinship(ewe, ram), ram) for ram in rams)
        lines.append(f"ewe {ewe}: ram {ram}, kinship {math.floor(value * 10_000)} in 10000")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
