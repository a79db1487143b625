"""Convert headlines to title case by a style guide, and truncate them to fit their column."""

import sys

MINOR = {"a", "an", "the", "and", "but", "of", "in", "on", "to", "for", "at"}
SPELLINGS = {"uefa": "UEFA", "tv": "TV", "ebay": "eBay", "mclaren": "McLaren"}
SUBJECTS = ["UEFA", "the mayor of leeds", "ex-champion", "McLAREN", "ebay", "a tv star"]
VERBS = ["bids for", "WALKS OUT ON", "says no to", "is in talks on", "hits back at"]
OBJECTS = ["state-of-the-art arena", "the deal", "pay-per-view tv", "an end to the strike"]
TAILS = ["", ": a guide for the fans", "  but doubts live on", ": the full story"]
COLUMN = 56


def draft(n: int) -> str:
    return f"{SUBJECTS[n % 6]} {VERBS[n // 2 % 5]} {OBJECTS[n // 3 % 4]}{TAILS[n % 7 % 4]}"


def styled(word: str, stressed: bool) -> str:
    if word in SPELLINGS:
        return SPELLINGS[word]
    if word in MINOR and not stressed:
        return word
    if "-" in word:
        return "-".join(title_words(word.split("-")))
    return word.capitalize()


def title_words(words: list[str]) -> list[str]:
    """The first and last words are capitalized even if they are minor words."""
    last = len(words) - 1
    return [styled(word, i in (0, last)) for i, word in enumerate(words)]


def title_case(headline: str) -> str:
    return ": ".join(" ".join(title_words(part.split())) for part in headline.lower().split(":"))


def fitted(headline: str) -> str:
    if len(headline) <= COLUMN:
        return headline
    kept = headline[:COLUMN].split(" ")[:-1]
    while kept and kept[-1].lower() in MINOR:
        kept.pop()
    return " ".join(kept).removesuffix(":") + "…"


def run(size: int) -> str:
    headlines = [fitted(title_case(draft(n))) for n in range(size)]
    cut = sum(headline.endswith("…") for headline in headlines)
    return "\n".join([*headlines, f"{cut} of {size} were cut"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
