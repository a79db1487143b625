import math
import sys

FUNCTIONS = {"=SUM": sum, "=MAX": max, "=PRODUCT": math.prod}


def sheet(size):
    cells = {}
    for row in range(1, size + 1):
        cells[f"E{row}"] = f"=MAX D{row} D{size + 1 - row} C{row * 7 % size + 1}"
        cells[f"D{row}"] = "=SUM C1" if row == 1 else f"=SUM C{row} D{row // 2}"
        cells[f"C{row}"] = f"=PRODUCT A{row} B{row}"
        cells[f"B{row}"] = str(row * 7919 % 500)
        cells[f"A{row}"] = str(row % 9 + 1)
    return cells


def work_out(cells, values, name):
    if name not in values:
        text = cells[name]
        if text.startswith("="):
            function, *references = text.split()
            numbers = [work_out(cells, values, other) for other in references]
            values[name] = FUNCTIONS[function](numbers)
        else:
            values[name] = int(text)
    return values[name]


def run(size):
    cells = sheet(size)
    values = {}
    for name in cells:
        work_out(cells, values, name)
    return " ".join(str(values[f"E{row}"]) for row in range(1, size + 1))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
