import sys

FRUITS = ["apple", "pear", "plum", "fig", "lime", "date", "quince"]


def command(n):
    fruit = FRUITS[n // 3 % 7]
    match (n * 7 + n // 10) % 10:
        case 0 | 1:
            return f"go {n * 31 % 97}"
        case 2:
            return f"find {fruit}"
        case 3 | 4:
            return f"insert {n} crates of {fruit}"
        case 5 | 6:
            return "delete"
        case 7:
            return "replace crates boxes"
        case 8:
            return "undo"
        case _:
            return "print"


class Editor:
    def __init__(self, lines):
        self.lines = lines
        self.cursor = 0
        self.history = []
        self.printed = []

    def remember(self):
        self.history.append((self.lines.copy(), self.cursor))

    def execute(self, line):
        match line.split():
            case ["go", number]:
                self.cursor = min(int(number), len(self.lines) - 1)
            case ["find", word]:
                for i in range(self.cursor + 1, len(self.lines)):
                    if word in self.lines[i]:
                        self.cursor = i
                        break
            case ["insert", *words]:
                self.remember()
                self.lines.insert(self.cursor, " ".join(words))
            case ["delete"] if len(self.lines) > 1:
                self.remember()
                del self.lines[self.cursor]
                self.cursor = min(self.cursor, len(self.lines) - 1)
            case ["replace", old, new]:
                self.remember()
                self.lines[self.cursor] = self.lines[self.cursor].replace(old, new)
            case ["undo"] if self.history:
                self.lines, self.cursor = self.history.pop()
            case ["print"]:
                self.printed.append(f"{self.cursor}: {self.lines[self.cursor]}")
            case _:
                self.printed.append(f"? {line}")


def run(size):
    script = "\n".join(command(n) for n in range(size))
    editor = Editor([f"{n} crates of {FRUITS[n % 7]}" for n in range(80)])
    for line in script.splitlines():
        editor.execute(line)
    return "\n".join(editor.printed + editor.lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
