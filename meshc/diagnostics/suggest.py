""" "Did you mean" suggestions for misspelled names."""

from collections.abc import Iterable


def suggest(name: str, candidates: Iterable[str], limit: int = 2) -> str | None:
    """Return the candidate that is most similar to `name`, or None if no candidate is close.

    A candidate that differs only in case and underscores wins. Otherwise the smallest edit distance
    wins, with ties broken in favor of anagrams and then of earlier candidates. The distance must
    not exceed `limit`, or about one edit per three letters, so `case` is not suggested for `name`.
    """
    best: str | None = None
    furthest = min(limit, (len(name) + 1) // 3)
    plain = normalize_name(name)
    letters = sorted(plain)
    rank = (furthest + 1, True)
    for candidate in candidates:
        if candidate == name:
            continue
        if normalize_name(candidate) == plain:
            return candidate
        if abs(len(candidate) - len(name)) > rank[0]:
            continue
        distance = edit_distance(name, candidate)
        if distance <= furthest:
            other = (distance, sorted(normalize_name(candidate)) != letters)
            if other < rank:
                best, rank = candidate, other
    return best


class Replacement(str):
    """A help line with an edit that tools can apply.

    The edit replaces the diagnostic's primary span with `template`, in which `{}` represents the
    original text.
    """

    template: str


def change(help_text: str, template: str) -> str:
    """Return the help line `help_text` with the replacement `template` attached."""
    replacement = Replacement(help_text)
    replacement.template = template
    return replacement


class Derivation(str):
    """A help line that advises deriving `trait` for the type `type_name`.

    `clause` lists all traits of the new `deriving` clause. It is empty if adding `trait` to the
    present clause is enough.
    """

    type_name: str
    trait: str
    clause: tuple[str, ...]


def derive(help_text: str, type_name: str, trait: str, clause: Iterable[str] = ()) -> str:
    """Return the help line `help_text` as a `Derivation`."""
    derivation = Derivation(help_text)
    derivation.type_name, derivation.trait, derivation.clause = type_name, trait, tuple(clause)
    return derivation


def suggestion_for(closest: str) -> str:
    """Return a "did you mean" help line that replaces the primary span with `closest`."""
    return change(f"did you mean `{closest}`?", closest)


def did_you_mean(name: str, candidates: Iterable[str]) -> list[str]:
    """Return a list with a help line for the closest candidate, or an empty list."""
    closest = suggest(name, candidates)
    return [suggestion_for(closest)] if closest is not None else []


def normalize_name(name: str) -> str:
    """Remove case and underscores, so that `camelCase` and `snake_case` names compare equal."""
    return name.replace("_", "").lower()


def edit_distance(a: str, b: str) -> int:
    """Return the optimal string alignment distance between `a` and `b`.

    This is the number of insertions, deletions, substitutions and adjacent transpositions, with no
    substring edited twice. See F. Damerau, "A technique for computer detection and correction of
    spelling errors", 1964.
    """
    before: list[int] = []
    row = list(range(len(b) + 1))
    for i, x in enumerate(a, 1):
        above, before_above = row, before
        row = [i]
        for j, y in enumerate(b, 1):
            substitution = above[j - 1] if x == y else above[j - 1] + 1
            cost = min(above[j] + 1, row[j - 1] + 1, substitution)
            if i > 1 and j > 1 and x == b[j - 2] and a[i - 2] == y:
                cost = min(cost, before_above[j - 2] + 1)
            row.append(cost)
        before = above
    return row[-1]
