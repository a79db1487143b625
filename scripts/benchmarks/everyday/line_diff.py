import sys


def revised(lines):
    result = []
    for n, line in enumerate(lines):
        if n % 9 == 5:
            result += [line, f"check({n})"]
        elif n % 9 == 7:
            result.append(line.upper())
        elif n % 9 != 2:
            result.append(line)
    return result


def lengths(old, new):
    table = [[0] * (len(new) + 1)]
    for line in old:
        above = table[-1]
        row = [0]
        for j, other in enumerate(new):
            row.append(above[j] + 1 if line == other else max(row[-1], above[j + 1]))
        table.append(row)
    return table


def trace(table, old, new):
    changes = []
    i, j = len(old), len(new)
    while i > 0 or j > 0:
        if i > 0 and j > 0 and old[i - 1] == new[j - 1]:
            changes.append((" ", old[i - 1]))
            i, j = i - 1, j - 1
        elif j > 0 and (i == 0 or table[i][j - 1] >= table[i - 1][j]):
            changes.append(("+", new[j - 1]))
            j -= 1
        else:
            changes.append(("-", old[i - 1]))
            i -= 1
    return reversed(changes)


def run(size):
    old = [f"let x{n % 30} = {n * 7 % 4}" for n in range(size)]
    new = revised(old)
    return "\n".join(f"{mark} {line}" for mark, line in trace(lengths(old, new), old, new))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
