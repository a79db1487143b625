"""The distinction between a Mesh program, which owns the logs, and a Python host."""

from __future__ import annotations

STANDALONE: list[None] = []
"""A mutable flag that is non-empty if the OS process is a Mesh program, not a Python host."""
