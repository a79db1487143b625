"""Mutation testing: listed defects, each of which a default or slow test must detect.

* `areas`: the list, with one TOML file for each area.
* `entries`: reads the list and applies an entry to a source text.
* `sandbox`: runs an entry's test in a copy of the checkout, without and with the defect.
* `pytest_server`: the process that runs pytest for a sandbox.
* `__main__`: the command `./scripts/check mutations`.

An entry is a table whose name states the consequence, as in `[corrupt_cache_entry_is_loaded]`.
`file` is the path of a file, `old` is a text that it contains exactly once, and `new` replaces it.
`test` is the pytest node id of a test that fails after the edit. Choose a cheap one.

The command prints a verdict for each entry:

    detected  The test passes without the edit and fails with it. `--verbose` shows the failure.
    survived  The test also passes with the edit. Strengthen it, or write another.
    error     The edit does not apply, or breaks an import or a fixture. Or the test is missing,
              skipped or marked `external` or `release`, hangs, or fails without the edit.
"""
