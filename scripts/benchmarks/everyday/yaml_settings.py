import sys
from dataclasses import dataclass


@dataclass
class Line:
    indent: int
    key: str
    rest: str


def service_text(n):
    return f"""\
app-{n}:
  image: shop/app:{n % 7}.{n % 12}  # pinned
  ports: [{8000 + n}, {9000 + n * 3 % 500}]

  limits:
    memory: {128 * (1 + n % 8)}M
    retry:
      times: {n % 5}
      pauses: [1, {2 + n % 3}, 10]
  # who is called at night
  owner: team-{n % 9}"""


def read_line(raw):
    text = raw.split("#")[0].rstrip()
    key, colon, rest = text.lstrip().partition(":")
    if not colon:
        return None
    return Line(len(text) - len(text.lstrip()), key, rest.strip())


def scalar(text):
    if text.startswith("["):
        return [item.strip() for item in text[1:-1].split(",")]
    return text


def section(lines, position, outer):
    entries = {}
    while position < len(lines) and lines[position].indent > outer:
        line = lines[position]
        position += 1
        if line.rest:
            entries[line.key] = scalar(line.rest)
        else:
            entries[line.key], position = section(lines, position, line.indent)
    return entries, position


def variables(name, value):
    if isinstance(value, str):
        return [f"{name}={value}"]
    if isinstance(value, list):
        return [f"{name}={';'.join(value)}"]
    found = []
    for key, inner in value.items():
        found.extend(variables(f"{name}_{key.upper().replace('-', '_')}", inner))
    return found


def run(size):
    text = "\n".join(service_text(n) for n in range(size))
    lines = [line for raw in text.splitlines() if (line := read_line(raw))]
    settings, _ = section(lines, 0, -1)
    return "\n".join(variables("SHOP", settings))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
