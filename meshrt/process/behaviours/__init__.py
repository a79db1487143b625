"""Behaviours: the counterparts of OTP's GenServer, Supervisor and Task.

service          calls, casts and call timeouts
ask              requests to any process, with a reply address
call_failure     the panic of failed calls, and recovery from them
service_init     services that create their initial state in their own process
service_receive  services that also receive ordinary messages
supervisor       the supervisor process
restart_policy   restart strategies and restart intensity, without processes
delayed_messages the timers that send messages or start processes
send_status      the `send` whose result the program reads
channel          bounded queues that several processes share
bounded_mailbox  mailbox limits, and the rejection of messages and calls
token_backlog    the memory of a token's unhandled requests and publications
unread_events    the index of the unread events of a subscriber
flow_control     the count of the frames that the owner of a socket has not read
group_relay      the member of a group that passes its messages to a subscriber
subscriptions    events for the members of a group, and for the nodes of the cluster
stopping         `Service.stop`, `terminate` blocks and shutdown timeouts
shutdown_order   the order in which trees and services stop at the end of the program
job              jobs and their results
batching         the items of an iterator, grouped by time
running_step     the step of a workflow that a process executes
step_key         the idempotency key of a step, and the keys that are derived from it
call_worker      the role of a process that runs one call for another process
definitions      the name of the actor, service or function that a process runs
event_counts     the counts of crashes, restarts and call timeouts
"""
