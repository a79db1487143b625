import sys
from collections import deque


def read(tokens):
    forms = []
    while tokens:
        token = tokens.popleft()
        if token == ")":
            break
        if token == "(":
            forms.append(read(tokens))
        else:
            forms.append(int(token) if token.isdigit() else token)
    return forms


def apply(name, arguments, functions):
    match name, arguments:
        case "+", _:
            return sum(arguments)
        case "-", [a, b]:
            return a - b
        case "mod", [a, b]:
            return a % b
        case "<", [a, b]:
            return int(a < b)
    parameters, body = functions[name]
    return evaluate(body, dict(zip(parameters, arguments, strict=True)), functions)


def evaluate(form, scope, functions):
    if isinstance(form, int):
        return form
    if isinstance(form, str):
        return scope[form]
    name, *operands = form
    if name == "if":
        condition, yes, no = operands
        return evaluate(yes if evaluate(condition, scope, functions) else no, scope, functions)
    return apply(name, [evaluate(operand, scope, functions) for operand in operands], functions)


def parse(source):
    return read(deque(source.replace("(", " ( ").replace(")", " ) ").split()))[0]


def run(size):
    functions = {
        "fib": (["n"], parse("(if (< n 2) n (+ (fib (- n 1)) (fib (- n 2))))")),
        "gcd": (["a", "b"], parse("(if b (gcd b (mod a b)) a)")),
    }
    programs = [f"(+ (fib {n % 10}) (gcd {n * 91 + 7} 1001))" for n in range(size)]
    return " ".join(str(evaluate(parse(program), {}, functions)) for program in programs)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
