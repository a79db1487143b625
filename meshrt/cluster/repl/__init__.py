"""The run-time side of `meshc repl`, on this node or a remote one.

hot_reload       loading and replacing modules in a running program
evaluation       the process that evaluates inputs in order
process_queries  process and mailbox queries for commands such as `:ps`
recent_messages  the last messages of a process, for `meshc observe`
tracing          message tracing for `:trace`
remote           sessions of remote clients on this node
"""
