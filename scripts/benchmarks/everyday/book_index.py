import re
import sys
from collections import defaultdict
from itertools import groupby

STEMS = ["Sail", "wind", "Rope", "tide", "deck", "Storm", "salt", "mast", "keel"]
ENDINGS = ["", "s", "ing", "ward", "line", "way", "less"]
IGNORED = {"the", "of", "a", "and"}


def page_text(page):
    phrases = []
    for n in range(20):
        pick = (page // 3 * 31 + n * n * 7 + page * (n % 4)) % 997
        phrases.append(f"{['the', 'of a', 'and'][n % 3]} {STEMS[pick % 9]}{ENDINGS[pick % 7]}")
    return ", ".join(phrases) + "."


def terms(text):
    return {word for word in re.findall(r"[a-z]+", text.lower()) if word not in IGNORED}


def show_range(first, last):
    return str(first) if first == last else f"{first}-{last}"


def entry(term, pages):
    ranges = []
    for page in pages:
        if ranges and page == ranges[-1][1] + 1:
            ranges[-1][1] = page
        else:
            ranges.append([page, page])
    return f"  {term}: {', '.join(show_range(first, last) for first, last in ranges)}"


def run(size):
    index = defaultdict(list)
    for page in range(1, size + 1):
        for term in terms(page_text(page)):
            index[term].append(page)
    sections = []
    for letter, listed in groupby(sorted(index), key=lambda term: term[0]):
        entries = "\n".join(entry(term, index[term]) for term in listed)
        sections.append(f"{letter.upper()}\n{entries}")
    return "\n\n".join(sections)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
