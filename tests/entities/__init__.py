"""Acceptance tests of durable entities, in simulation and with real OS processes.

`cluster` runs nodes of the program in `bank` on SQLite and PostgreSQL. `faults`, `store_faults` and
`message_faults` disturb them, and `history` checks what their clients saw. The tests shorten the
lease and the sizes, and never check how long something takes. `./scripts/check entities` runs the
long versions with the default timings, and compares the delays with their limits. A failure names a
folder with the history and the logs of the nodes. `test_simulated.py` runs the programs in
`simulated`, which need no real time.

These are the acceptance scenarios and their tests. A path with a directory starts at `tests`.

1. Calls are linearizable and take effect once under faults: each test in `test_faults.py`, and
   `test_simulated.py`. There, the check fails without the fence, the read gate or the
   deduplication.
2. An owner is killed: `test_faults.py` and `test_simulated.py`.
3. A node is paused, replaced and fenced, and rejoins: `test_faults.py`. It answers nothing stale:
   `test_simulated.py`.
4. One node loses the store: `test_faults.py`.
5. The nodes lose each other, but not the store: `test_simulated.py`.
6. PostgreSQL crashes, or the SQLite processes are killed: `test_faults.py`.
7. A node stops gracefully, and a new node joins: `test_simulated.py`.
8. An owner dies between a commit and its replies, or the answer to a commit is lost:
   `test_faults.py`.
9. Answered writes and request ids survive the loss of all nodes: `test_workloads.py`.
10. A handler casts and then panics: `programs/entities/panic_stores_nothing.mpl`. The compile
    errors: `unit/types/test_entities.py`.
11. Memory stays level with many keys, and a deleted key starts from `init`: `test_workloads.py`.
12. Misconfigured stores are refused: `test_configuration.py`.
13. Timers fall due while all nodes are down: `test_simulated.py`.
14. Timers are cancelled or replaced: `test_simulated.py`. A message always panics:
    `test_workloads.py`.
15. A lease has increasing tokens and one holder: each test in `test_faults.py`, because every node
    competes for a lease during the faults. The holder writes to a SQL table that checks tokens,
    and that table rejects the old token of a paused node.
16. A name, a group or a service pid rejects the wrong type: `programs/rejected/typed_names.mpl` and
    `unit/types/test_service_pids.py`. Two builds differ in the type: `cluster/test_groups.py`.
17. Groups deliver across nodes and after a partition: `cluster/test_groups.py` and
    `unit/node_state/test_groups.py`. A fenced turn publishes nothing: `test_simulated.py`.
18. A new field survives an upgrade and a rollback under load: `test_faults.py`. An unreadable state
    is refused: `test_workloads.py`. The classes of changes: `unit/cli/test_compat_command.py`.
19. The cookie of three nodes is rotated, with a restart at each step:
    `cluster/test_secret_rotation.py`.
20. A node listens behind a forwarded port: `cluster/test_bind_address.py`.
21. An entity is overloaded: `test_workloads.py`. A mailbox has a limit:
    `unit/process/test_bounded_mailbox.py` and `cluster/test_bounded_mailboxes.py`.
22. A failover to a synchronous replica loses no answered call: `test_faults.py`.
23. A SQLite process is stopped: `test_faults.py`. A connection to PostgreSQL goes silent:
    `./scripts/check entities`.
24. A locked row or a rejected commit fails only its own key: `test_faults.py`. Commits are rejected
    during other faults: `test_simulated.py`.
25. A node joins during slow turns, and no turn begins again: `test_faults.py`.
26. A cast or a call kills each node that runs it: `test_faults.py`.
27. Timers fire despite the slow handlers and the backlog of another type: `test_faults.py`.
28. An unreachable node takes no shards: `test_faults.py`. It gives up those that it has:
    `./scripts/check entities`.
29. A wrong clock is logged, and expires no request id: `test_faults.py`.
30. No query of a view is stale, and every row equals `view` of its state: each test in
    `test_faults.py`, and `test_simulated.py`. There, the check fails without the view's writes.
31. Rolling upgrades add and change a view: `test_view_upgrade.py` and `test_simulated.py`.

Each fault names the nodes and keys whose calls may fail, and all other calls and queries must
succeed. TCP proxies inject the network faults, so the tests need no privileges.
"""
