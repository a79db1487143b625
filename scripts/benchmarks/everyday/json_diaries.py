import json
import sys

DAY_START = 8 * 60
DAY_END = 18 * 60


def clock(time):
    return f"{time // 60:02}:{time % 60:02}"


def minutes(text):
    hours, rest = text.split(":")
    return int(hours) * 60 + int(rest)


def time_span(start, stop):
    return {"start": clock(start), "stop": clock(stop)}


def member(n):
    busy = []
    for i in range(1 + n % 4):
        start = DAY_START + (n * n + i * 11) % 36 * 15
        busy.append(time_span(start, start + 15 + (n + i) % 4 * 15))
    return {"name": f"person {n}", "busy": busy}


def make_team(n):
    members = [member(m) for m in range(n * 5, n * 5 + 3 + n % 3)]
    return {"name": f"team {n}", "minutes": 30 + n % 3 * 15, "members": members}


def free_times(team):
    busy = sorted(
        (minutes(span["start"]), minutes(span["stop"]))
        for member in team["members"]
        for span in member["busy"]
    )
    busy.append((DAY_END, DAY_END))
    gaps = []
    since = DAY_START
    for start, stop in busy:
        gaps.append((since, start))
        since = max(since, stop)
    return [time_span(start, stop) for start, stop in gaps if stop - start >= team["minutes"]]


def run(size):
    document = json.dumps([make_team(n) for n in range(size)])
    teams = json.loads(document)
    free = {team["name"]: free_times(team) for team in teams}
    return json.dumps(free, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
