import sys

STAGE = """\
half{i} = a{i} XOR b{i}
sum{i} = half{i} XOR carry{i}
both{i} = a{i} AND b{i}
pass{i} = half{i} AND carry{i}
carry{following} = both{i} OR pass{i}
"""


def adder():
    return "".join(STAGE.format(i=i, following=i + 1) for i in range(8)) + "fits = NOT carry8"


def parse(line):
    match line.split():
        case [wire, "=", a, "AND" | "OR" | "XOR" as kind, b]:
            return wire, (kind, a, b)
        case [wire, "=", "NOT", a]:
            return wire, ("NOT", a)
    raise ValueError(f"bad gate: {line}")


def output(gate, wires):
    match gate:
        case ("AND", a, b):
            return wires[a] and wires[b]
        case ("OR", a, b):
            return wires[a] or wires[b]
        case ("XOR", a, b):
            return wires[a] != wires[b]
        case ("NOT", a):
            return not wires[a]


def bits(name, value):
    return {f"{name}{i}": (value >> i) % 2 == 1 for i in range(8)}


def add(circuit, a, b):
    wires = {**bits("a", a), **bits("b", b), "carry0": False}
    for wire, gate in circuit:
        wires[wire] = output(gate, wires)
    total = sum(1 << i for i in range(8) if wires[f"sum{i}"])
    note = "" if wires["fits"] else " (overflow)"
    return f"{a} + {b} = {total}{note}"


def run(size):
    circuit = [parse(line) for line in adder().splitlines()]
    return "\n".join(add(circuit, n * 37 % 256, n * n * 11 % 256) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
