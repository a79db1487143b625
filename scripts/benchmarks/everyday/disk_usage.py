import sys
from dataclasses import dataclass, field


@dataclass
class Folder:
    files: dict = field(default_factory=dict)
    folders: dict = field(default_factory=dict)


def path(n):
    folders = [f"home{n % 3}", f"project{n % 7}", f"src{n % 5}", f"part{n % 2}"]
    return f"{'/'.join(folders[: n % 11 % 4 + 1])}/file{n}.txt"


def insert(folder, names, size):
    *parents, file_name = names
    for name in parents:
        if name not in folder.folders:
            folder.folders[name] = Folder()
        folder = folder.folders[name]
    folder.files[file_name] = size


def total(folder):
    return sum(folder.files.values()) + sum(total(child) for child in folder.folders.values())


def listing(name, folder, depth):
    lines = [f"{'  ' * depth}{name}/ {total(folder):,} ({len(folder.files)} files)"]
    children = sorted(folder.folders.items(), key=lambda entry: (-total(entry[1]), entry[0]))
    for child_name, child in children:
        lines += listing(child_name, child, depth + 1)
    return lines


def run(size):
    root = Folder()
    for n in range(size):
        insert(root, path(n).split("/"), n * 7919 % 50000)
    return "\n".join(listing("", root, 0))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
