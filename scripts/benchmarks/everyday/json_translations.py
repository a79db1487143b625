import json
import re
import sys

LANGUAGES = ["en", "de", "fr", "pl", "sv"]
SECTIONS = ["menu", "cart", "account", "error"]
FIELD = re.compile(r"\{\w+\}")


def document(language, seed, size):
    entries = []
    for n in range(size + seed):
        if seed == 0 or (n + seed) % (6 + seed) != 0:
            field = "nom" if seed > 0 and n * seed % 17 == 3 else "name"
            extra = " ({count})" if n % 3 == 0 else ""
            entries.append(
                f'"{SECTIONS[n % 4]}.item{n}": "Text {n} in {language} for {{{field}}}{extra}"'
            )
    return f'{{"language": "{language}", "messages": {{{", ".join(entries)}}}}}'


def fields(message):
    return set(FIELD.findall(message))


def check(source, catalogue):
    messages = catalogue["messages"]
    present = source.keys() & messages.keys()
    broken = [key for key in present if fields(source[key]) != fields(messages[key])]
    return {
        "language": catalogue["language"],
        "percent": 100 * (len(present) - len(broken)) // len(source),
        "missing": sorted(source.keys() - messages.keys()),
        "obsolete": sorted(messages.keys() - source.keys()),
        "broken": sorted(broken),
    }


def run(size):
    english, *others = [
        json.loads(document(language, seed, size)) for seed, language in enumerate(LANGUAGES)
    ]
    reports = [check(english["messages"], catalogue) for catalogue in others]
    reports.sort(key=lambda report: (-report["percent"], report["language"]))
    return json.dumps(reports, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
