import sys
from collections import Counter, defaultdict, deque
from dataclasses import dataclass


@dataclass
class Pupil:
    id: int
    home: int
    sibling_at: int | None
    wishes: list[int]
    choice: int = 0


def pupils(size, schools):
    result = []
    for n in range(size):
        wishes = list(dict.fromkeys((n * n // 3 + k * (n % 5 + 1)) % schools for k in range(4)))
        sibling_at = wishes[0] if n % 6 == 0 else None
        result.append(Pupil(n, n * 7919 % (schools * 10), sibling_at, wishes))
    return result


def priority(pupil, school):
    return pupil.sibling_at != school, abs(pupil.home - school * 10), pupil.id


def assign(applicants, capacity):
    seats = defaultdict(list)
    waiting = deque(applicants)
    while waiting:
        pupil = waiting.popleft()
        if pupil.choice == len(pupil.wishes):
            continue
        school = pupil.wishes[pupil.choice]
        ranked = seats[school]
        ranked.append(pupil)
        ranked.sort(key=lambda held: priority(held, school))
        if len(ranked) > capacity:
            refused = ranked.pop()
            refused.choice += 1
            waiting.appendleft(refused)
    return seats


def run(size):
    seats = assign(pupils(size, size // 12 + 2), 12)
    choices = Counter(pupil.choice for held in seats.values() for pupil in held)
    lines = [f"wish {choice + 1}: {count}" for choice, count in sorted(choices.items())]
    return f"{', '.join(lines)}; {size - choices.total()} without a place"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
