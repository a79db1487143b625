"""`meshc explain`: explain a diagnostic code, or list all codes."""

import sys

from meshc.cli.output.text import try_write
from meshc.diagnostics import catalogue
from meshc.reporting.reporter import Reporter, wants_colour


def explain(code: str | None, *, no_color: bool = False) -> int:
    """Print the explanation of `code`, or list all codes if it is None.

    Return the exit status, which is 1 for an unknown code.
    """
    if code is None:
        return print_page(catalogue.listing())
    normalized_code = catalogue.find(code)
    if normalized_code is None:
        closest = catalogue.nearest(code)
        advice = f"did you mean `{closest}`? " if closest else ""
        return Reporter(no_color=no_color).failure(
            f"unknown code '{code}'; {advice}`meshc explain` lists all codes"
        )
    color = not no_color and wants_colour(sys.stdout.isatty())
    return print_page(catalogue.for_terminal(catalogue.page(normalized_code), color))


def print_page(text: str) -> int:
    """Print `text` to standard output, which may be a pager, and return the exit status 0."""
    try_write(text)
    return 0
