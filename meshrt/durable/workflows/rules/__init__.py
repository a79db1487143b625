"""The rules of workflows. They perform no I/O and read no clock.

positional  the encoding of named fields as tuples, which keeps the fields of later releases
journal     operations, their recorded outcomes, and replay
compensation  the tries of a compensation that has returned `Err`
record      the stored record of a run
remedies    the next steps for a run that has a problem
requests    the requests to a record
options     the priority, the delay and the tags of a start
commands    the commands of an attempt, and the verdicts on them
streams     the logs of the values that a run emits
lifecycle   the transitions of a record
backlog     the first runs of a queue, in order
limits      the permits of a step with `concurrency:` or `rate:`
lanes       the runs that wait for a slot, and their exchange between nodes
controls    the names of an operator's pauses and limits
named_schedule  the requests and the state of a schedule that a program creates
schedule    the times of a cron schedule that get a run
slots       the limit on the runs that one node executes
"""
