"""Automatic failover of PostgreSQL under load, for `./scripts/check failover`.

`patroni` runs the servers with the published configuration, `scenarios` has the load and the
faults, and `verdict` judges the results. `tests/unit/durable/store/test_following_the_primary.py`
tests the runtime's safeguards without a server.
"""
