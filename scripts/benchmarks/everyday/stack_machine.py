import sys


def squares(count):
    return [
        ("push", count), ("store", "n"), ("push", 0), ("store", "sum"),
        ("load", "n"), ("jump if zero", 17),
        ("load", "sum"), ("load", "n"), ("load", "n"), ("multiply", None), ("add", None),
        ("store", "sum"),
        ("load", "n"), ("push", 1), ("subtract", None), ("store", "n"),
        ("jump", 4),
        ("halt", None),
    ]  # fmt: skip


def execute(program):
    at = 0
    stack = []
    variables = {}
    while True:
        operation, argument = program[at]
        at += 1
        match operation:
            case "push":
                stack.append(argument)
            case "load":
                stack.append(variables[argument])
            case "store":
                variables[argument] = stack.pop()
            case "add":
                b, a = stack.pop(), stack.pop()
                stack.append(a + b)
            case "subtract":
                b, a = stack.pop(), stack.pop()
                stack.append(a - b)
            case "multiply":
                b, a = stack.pop(), stack.pop()
                stack.append(a * b)
            case "jump if zero":
                if stack.pop() == 0:
                    at = argument
            case "jump":
                at = argument
            case "halt":
                return variables


def run(size):
    return execute(squares(size))["sum"]


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
