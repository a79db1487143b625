import operator
import sys

OPERATORS = {"+": operator.add, "*": operator.mul, "/": operator.floordiv, "%": operator.mod}


def source(size):
    return f"""\
10 LET N = N + 1
20 LET R = N * N
30 LET S = 0 + 0
40 LET D = R % 10
50 LET S = S + D
60 LET R = R / 10
70 IF 0 < R THEN 40
80 PRINT S
90 IF N < {size} THEN 10"""


def operand(word):
    return int(word) if word.isdigit() else word


def statement(words, places):
    match words:
        case [_, "LET", name, "=", a, symbol, b]:
            return ("assign", name, operand(a), symbol, operand(b))
        case [_, "IF", a, "<", b, "THEN", label]:
            return ("jump_if_less", operand(a), operand(b), places[label])
        case [_, "PRINT", a]:
            return ("print", operand(a))
    raise ValueError(f"cannot read {' '.join(words)}")


def execute(program):
    variables = {}
    output = []

    def value(item):
        return item if isinstance(item, int) else variables.get(item, 0)

    place = 0
    while place < len(program):
        current = program[place]
        place += 1
        match current:
            case ("assign", name, a, symbol, b):
                variables[name] = OPERATORS[symbol](value(a), value(b))
            case ("jump_if_less", a, b, target):
                if value(a) < value(b):
                    place = target
            case ("print", a):
                output.append(str(value(a)))
    return output


def run(size):
    lines = [line.split() for line in source(size).splitlines()]
    places = {words[0]: place for place, words in enumerate(lines)}
    return " ".join(execute([statement(words, places) for words in lines]))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
