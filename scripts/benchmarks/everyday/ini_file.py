import sys


def source(size):
    sections = []
    for n in range(size):
        secure = "yes" if n % 3 == 0 else "no"
        address = f"host = node{n}.example.org\nport={8000 + n % 100}  ; inside only"
        sections.append(
            f"; number {n}\n[server{n}]\n{address}\n  secure = {secure}\nroles = web, db{n % 4}\n"
        )
    return "\n".join(sections)


def value(text):
    if text in ("yes", "no"):
        return text == "yes"
    if text.isdigit():
        return int(text)
    if "," in text:
        return [name.strip() for name in text.split(",")]
    return text


def parse(lines):
    settings = {}
    section = ""
    for raw in lines:
        line = raw.split(";")[0].strip()
        if not line:
            continue
        if line.startswith("["):
            section = line.removeprefix("[").removesuffix("]")
            continue
        key, sign, text = line.partition("=")
        if not sign:
            raise ValueError(f"'{line}' is no setting")
        settings[section, key.strip()] = value(text.strip())
    return settings


def show(found):
    match found:
        case bool():
            return "on" if found else "off"
        case int():
            return str(found)
        case list():
            return "|".join(found)
        case _:
            return f"'{found}'"


def run(size):
    settings = parse(source(size).splitlines())
    return "\n".join(f"{section}.{key}={show(found)}" for (section, key), found in settings.items())


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
