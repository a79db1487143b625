"""Mutation testing: listed defects, each of which a default or slow test must detect.

* `areas`: the list, with one TOML file for each area.
* `entries`: reads the list and applies an entry to a source text.
* `sandbox`: runs an entry's test in a copy of the checkout, without and with the defect.
* `pytest_server`: the process that runs pytest for a sandbox.
* `__main__`: the command `./scripts/check mutations`.
"""
