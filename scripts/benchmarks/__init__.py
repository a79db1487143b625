"""Benchmarks, each a module to run: `python -m scripts.benchmarks.local`, or
`./scripts/bench local`."""
