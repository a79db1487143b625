"""Tests of durable workflows as compiled programs.

`test_programs.py` and `test_cron.py` run programs on one node. `cluster` runs real nodes of the
program in `shop`, whose steps call `provider`. `faults` disturbs the nodes, `evidence` checks the
provider's log, and `costs` measures waiting runs and long runs.

`test_faults.py` runs small versions of some scenarios with a short lease.
`./scripts/check workflows` runs all of them at full size, with the default timings.
"""
