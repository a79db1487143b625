"""Format invoice lines with integers, floats, booleans and padding."""


def line(i: int) -> str:
    price = i % 977 / 8
    paid = "true" if i % 3 == 0 else "false"
    return f"{i:06} item-{i % 50} x{i % 7} {price:.2f} {price + 0.0625} paid={paid}"


def run(n: int) -> str:
    text = "\n".join([line(i) for i in range(n)])
    return f"{len(text)} {text[100:130].replace('\n', '|')}"
