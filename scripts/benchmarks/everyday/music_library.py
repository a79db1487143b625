import sys
from dataclasses import dataclass
from itertools import groupby

ARTISTS = ["The Owls", "nina K", "Atlas", "The Zebras", "Marble", "the Bells", "Quill"]


@dataclass
class Track:
    artist: str
    album: str
    year: int
    disc: int
    number: int
    seconds: int


def track(n):
    record = n * 37 % 91
    return Track(
        artist=ARTISTS[record % 7],
        album=f"Sessions {record}",
        year=1990 + record * 11 % 17,
        disc=1 + n % 2,
        number=1 + n // 182 * 7 % 23,
        seconds=95 + n * 53 % 300,
    )


def shelf_name(artist):
    return artist.lower().removeprefix("the ")


def clock(seconds):
    return f"{seconds // 60}:{seconds % 60:02}"


def listing(tracks):
    first = tracks[0]
    total = sum(t.seconds for t in tracks)
    lines = [f"  {t.disc}-{t.number:02} {clock(t.seconds)}" for t in tracks]
    return "\n".join([f"{first.artist}: {first.album} ({first.year}), {clock(total)}", *lines])


def run(size):
    tracks = [track(n) for n in range(size)]
    tracks.sort(key=lambda t: (shelf_name(t.artist), -t.year, t.album, t.disc, t.number))
    albums = groupby(tracks, key=lambda t: (t.artist, t.album))
    return "\n\n".join(listing(list(group)) for _, group in albums)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
