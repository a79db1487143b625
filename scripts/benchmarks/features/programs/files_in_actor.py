"""Write, test and read small files in a program that has processes."""

from pathlib import Path


def run(n: int) -> str:
    total = 0
    for i in range(n):
        path = Path(f"note-{i % 20}.txt")
        path.write_text(f"first\nsecond {i}\n")
        with path.open("a") as file:
            file.write("third\n")
        if path.exists():
            total += len(path.read_text())
    return str(total)
