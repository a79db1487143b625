"""The process core. It imports no other package of `meshrt.process`, and does not depend on nodes.

pid             the interface of local and remote processes
process         local processes
key_pid         the pid of a key of a sharded service
key_role        the interface of a key's process for lower layers
mailbox         empty and closed mailboxes
indexed_mailbox mailboxes in which a selective `receive` resumes its scan
dead_letters    the count and the log of undeliverable messages
system_messages the notifications that the runtime sends to a process
reason          exit reasons and `ExitSignal`
links           the effect of an exit signal on its receiver
monitors        the monitors of a process
exit_callbacks  the exit callbacks of a process that has many
exit_signals    notification of links and monitors when a process exits
registry        the registry of local names
spawning        process creation, and the functions that other nodes may start
reply_address   pids that accept one reply
entry_points    the adapter for plain functions, and the code that an entry runs
suspending      function values that may suspend
sendable        run-time checks of messages
message_types   the types of the messages that Python code reads
named_dictionaries the dictionaries of generic code in messages to other nodes
function_references the identities of function values for other nodes
scheduler       the run queue and the scheduler's state
timers          the timer heap
carrier         the pooled Trio tasks that run processes
trio_call       calls of Trio functions from a process
greenlet_guard  a guard against greenlet switches near the end of the C stack
unwinding       exceptions in deep chains of generators
quiescence      the wait for the jobs and threads that outlive a process
held_effects    the messages and timers that a key holds until its handler returns
commit_hook     the hook that delays an effect until an entity's turn is committed
entity_runtime  the interface of the entity runtime for lower layers
current_node    the program's node
test_mode       the switch for tests, and their stubs
instrument      the events to which tracing listens
unique_ids      the IDs of timers and WebSocket connections
run_state       module-level state that is cleared for each run

`process`, `carrier`, `trio_call`, `quiescence`, `spawning` and `suspending` form an import cycle,
because a process and its carrier refer to each other. Two imports in `process` close it: `Carrier`
for an annotation, and `await_trio`, which `Process.trio` loads on first use. Without the cycle,
protocols would have to repeat the attributes of these classes.
"""
