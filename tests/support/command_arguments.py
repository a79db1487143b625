"""Argument types shared by the long-running test commands."""

import argparse


def positive(text: str) -> int:
    """Parse a positive integer. Use this as the `type` of an argparse argument."""
    if not (text.isascii() and text.isdigit() and int(text) > 0):
        raise argparse.ArgumentTypeError("expected a positive integer")
    return int(text)
