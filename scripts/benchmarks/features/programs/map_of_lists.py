"""Build an inverted index, which is a map of lists."""


def add(index: dict[int, list[int]], term: int, page: int) -> None:
    index.setdefault(term, []).append(page)


def run(n: int) -> str:
    index: dict[int, list[int]] = {}
    for page in range(n):
        add(index, page % 997, page)
        add(index, page * 7 % 1009, page)
    return f"{len(index)} {sum(len(pages) * pages[-1] for pages in index.values())}"
