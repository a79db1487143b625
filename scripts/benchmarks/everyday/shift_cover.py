import sys

DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"]
POSTS = ["desk", "kitchen", "van", "phone", "store"]
VOLUNTEERS = 38


def offers_for(week):
    offers = {}
    for n in range(VOLUNTEERS):
        shifts = []
        for i in range(1 + (n + week) % 4):
            slot = (n * n * 3 + week * (n + 5) + i * (n + 8)) % 101 % 35
            shifts.append((DAYS[slot % 7], POSTS[slot // 7]))
        offers[f"helper {n}"] = shifts
    return offers


def place(offers, rota, person, tried):
    for shift in offers[person]:
        if shift in tried:
            continue
        tried.add(shift)
        if shift not in rota or place(offers, rota, rota[shift], tried):
            rota[shift] = person
            return True
    return False


def plan(offers):
    rota = {}
    for person in offers:
        place(offers, rota, person, set())
    return rota


def run(size):
    lines = []
    for week in range(1, size + 1):
        rota = plan(offers_for(week))
        desk = ", ".join(rota.get((day, "desk"), "nobody") for day in DAYS)
        lines.append(f"week {week}: {len(rota)} shifts covered; desk: {desk}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
