import sys
from collections import OrderedDict
from dataclasses import dataclass, field


@dataclass
class Cache:
    capacity: int
    files: OrderedDict = field(default_factory=OrderedDict)
    used: int = 0
    hits: int = 0
    fetched: int = 0

    def serve(self, path, kilobytes):
        if path in self.files:
            self.files.move_to_end(path)
            self.hits += 1
            return
        self.files[path] = kilobytes
        self.used += kilobytes
        self.fetched += kilobytes
        while self.used > self.capacity:
            _, freed = self.files.popitem(last=False)
            self.used -= freed


def downloads(size):
    files = (n * 7919 % 211 * (n * 31 % 97) // 150 for n in range(size))
    return [(f"/media/{file}.jpg", 20 + file * 37 % 180) for file in files]


def run(size):
    requests = downloads(size)
    lines = []
    for capacity in (1000, 3000, 8000):
        cache = Cache(capacity)
        for path, kilobytes in requests:
            cache.serve(path, kilobytes)
        lines.append(
            f"{capacity} kB: {cache.hits} hits, {cache.fetched} kB fetched, {len(cache.files)} kept"
        )
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
