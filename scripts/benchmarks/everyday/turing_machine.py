import sys
from dataclasses import dataclass

SOURCE = """\
seek 0 -> 0 R seek
seek 1 -> 1 R seek
seek x -> x R seek
seek | -> x L back
seek _ -> _ L clean
back x -> x L back
back 1 -> 0 L back
back 0 -> 1 R seek
back _ -> 1 R seek
clean x -> _ L clean
"""


@dataclass
class Rule:
    write: str
    shift: int
    next: str


def parse(line):
    match line.split():
        case [state, read, "->", write, direction, following]:
            return (state, read), Rule(write, {"L": -1, "R": 1}[direction], following)
        case _:
            raise ValueError(f"no rule: {line}")


def execute(rules, tape, state):
    head = steps = 0
    while rule := rules.get((state, tape.get(head, "_"))):
        tape[head] = rule.write
        state = rule.next
        head += rule.shift
        steps += 1
    return steps


def run(size):
    rules = dict(parse(line) for line in SOURCE.splitlines())
    tape = dict(enumerate("|" * size))
    steps = execute(rules, tape, "seek")
    written = "".join(symbol for _, symbol in sorted(tape.items()) if symbol != "_")
    return f"{written} after {steps} steps"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
