import sys
from collections import Counter, defaultdict
from dataclasses import dataclass


@dataclass
class Click:
    second: int
    user: str
    page: str


@dataclass
class Session:
    start: int
    stop: int
    pages: list[str]


def log(size):
    pages = ["/", "/search", "/item", "/cart", "/help", "/pay", "/item"]
    return "\n".join(
        f"{n * 20 + n % 7} user{n * n // 7 % 61} {pages[n * 31 // 5 % 7]}" for n in range(size)
    )


def parse(line):
    try:
        second, user, page = line.split()
        return Click(int(second), user, page)
    except ValueError:
        return None


def sessions_of(clicks):
    sessions = []
    for click in clicks:
        if sessions and click.second - sessions[-1].stop <= 900:
            sessions[-1].stop = click.second
            sessions[-1].pages.append(click.page)
        else:
            sessions.append(Session(click.second, click.second, [click.page]))
    return sessions


def run(size):
    by_user = defaultdict(list)
    for line in log(size).splitlines():
        if click := parse(line):
            by_user[click.user].append(click)
    sessions = [session for clicks in by_user.values() for session in sessions_of(clicks)]
    seconds = sum(session.stop - session.start for session in sessions)
    paid = sum("/pay" in session.pages for session in sessions)
    exits = Counter(session.pages[-1] for session in sessions)
    lines = "\n".join(f"{count} left at {page}" for page, count in sorted(exits.items()))
    return f"{len(sessions)} sessions, {seconds} seconds, {paid} paid\n{lines}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
