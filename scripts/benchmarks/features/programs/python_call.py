"""Call short Python functions with the default options, in a program that has processes."""

from statistics import fmean
from urllib.parse import quote


def run(n: int) -> str:
    return str(sum(len(quote(f"a b/{i}")) + int(fmean([1.0, float(i)])) for i in range(n)))
