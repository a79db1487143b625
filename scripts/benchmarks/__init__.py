"""Benchmarks.

Each is a runnable module: `./scripts/bench local` runs `python -m scripts.benchmarks.local`.
"""
