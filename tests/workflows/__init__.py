"""Tests of durable workflows as compiled programs.

`test_programs.py` and `test_cron.py` run programs on one node. `cluster` runs real nodes of the
program in `shop`, whose steps call `provider`. `faults` disturbs the nodes, `evidence` checks the
provider's log, and `costs` measures waiting runs and long runs.

`test_faults.py` runs small versions of some scenarios with a short lease.
`./scripts/check workflows` runs all of them at full size, with the default timings.

Other tests of workflows:

* `tests/unit/durable/workflows` tests the safeguards in virtual time. Its fixture `program` can
  fail a request, evict the member or add a peer, and checks that no slot or execution leaks.
  `./scripts/check mutations workflows` removes safeguards one at a time, and expects a failure.
* `simulated` runs sagas under random faults, and with a crash at each commit. Its check must fail
  without the attempt fence, the deduplication of calls or the retention of replies.
* `tests/properties/deployments` edits, deploys and rolls back random workflows on up to three
  nodes. An independent interpreter checks each effect, deadline, block and refusal. A refactoring
  must cause neither a refusal nor a block, and all runs must finish.
"""
