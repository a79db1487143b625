"""Parse a style sheet and compute each element's style by specificity and rule order."""

import re
import sys
from dataclasses import dataclass

TAGS = ["p", "a", "li", "div", "h1"]
PROPERTIES = ["margin", "padding", "width", "top", "font-size", "gap"]
PART = re.compile(r"[#.]?[a-z0-9]+")


@dataclass
class Rule:
    parts: list[str]
    weight: tuple[int, int, int]
    settings: dict[str, str]


def rule_text(n):
    first = f"{TAGS[n % 5]}.c{n * 7 % 9}"
    second = [f".c{n % 9}.c{n // 2 % 9}", f"#e{n * 3}", TAGS[n // 3 % 5]][n % 3]
    return (
        f"{first}, {second} "
        f"{{\n  {PROPERTIES[n % 6]}: {n}px;\n  {PROPERTIES[n // 4 % 6]} : {n % 5}em;\n}}\n"
    )


def specificity(parts):
    ids = sum(part.startswith("#") for part in parts)
    classes = sum(part.startswith(".") for part in parts)
    return ids, classes, len(parts) - ids - classes


def parse(sheet):
    rules = []
    for block in sheet.split("}"):
        if "{" not in block:
            continue
        selectors, body = block.split("{", 1)
        pairs = (setting.split(":", 1) for setting in body.split(";") if ":" in setting)
        settings = {name.strip(): value.strip() for name, value in pairs}
        for selector in selectors.split(","):
            parts = PART.findall(selector)
            rules.append(Rule(parts, specificity(parts), settings))
    return rules


def style(element, rules):
    has = set(PART.findall(element))
    matching = [rule for rule in rules if all(part in has for part in rule.parts)]
    settings = {}
    for rule in sorted(matching, key=lambda rule: rule.weight):
        settings.update(rule.settings)
    return "; ".join(f"{name}: {value}" for name, value in sorted(settings.items()))


def run(size):
    rules = parse("\n".join(rule_text(n) for n in range(size)))
    lines = []
    for n in range(size):
        element = f"{TAGS[n * 3 % 5]}#e{n}.c{n % 9}.c{n * n // 2 % 9}"
        lines.append(f"{element} {{ {style(element, rules)} }}")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
