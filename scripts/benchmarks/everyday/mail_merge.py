import sys
from dataclasses import dataclass

TEMPLATE = (
    "{{ name | title }}\n{{ street }}\n{{ city | upper }}\n\nDear {{ name | title }},\n"
    "our books show that invoice {{ invoice | padded }} of {{ amount }} euros is open.\n"
    "Please pay at our office in {{ city }} within {{ days }} days.\n{{ signer }}\n"
)


@dataclass
class Field:
    name: str
    filters: list[str]


def compile_template(source):
    parts = []
    for piece in source.split("{{"):
        inside, closing, text = piece.partition("}}")
        if closing:
            name, *filters = [word.strip() for word in inside.split("|")]
            parts += [Field(name, filters), text]
        else:
            parts.append(piece)
    return parts


def filtered(text, name):
    match name:
        case "upper":
            return text.upper()
        case "title":
            return " ".join(word.capitalize() for word in text.split())
        case "padded":
            return text.rjust(8, "0")
    raise ValueError(f"there is no filter {name}")


def render(parts, fields):
    pieces = []
    for part in parts:
        if isinstance(part, Field):
            text = fields.get(part.name, "?")
            for name in part.filters:
                text = filtered(text, name)
            pieces.append(text)
        else:
            pieces.append(part)
    return "".join(pieces)


def customer(n):
    return {
        "name": ["ada king", "ben de vries", "cleo park"][n % 3],
        "street": f"{n % 120 + 1} Mill Lane",
        "city": ["Leeds", "Ghent", "Turin", "Graz"][n % 4],
        "invoice": str(n * 17),
        "amount": str(n * 7919 % 900),
        "days": str(7 + n % 3 * 7),
    }


def run(size):
    parts = compile_template(TEMPLATE)
    return ("-" * 40 + "\n").join(render(parts, customer(n)) for n in range(size))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
