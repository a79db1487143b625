"""Observation of running processes. Tracing and sampling cost nothing until they are enabled.

process_info   the data of `Process.info`
overview       the data of `meshc observe`
keys           the lookup and the ranking of keys, for entities and sharded services
providers      the data that keys, leases and workflows add
metrics        the registry; `runtime_metrics` declares those of the runtime
collection     a scrape of all metrics
timing         the switch for HTTP timing and scheduler lag
log_context    the process and the node of a log record
health         readiness and its checks
readiness_wait the reports of a wait for readiness, to the log and to systemd
prometheus     the export of metrics
extra          the loading of optional packages
memory         the approximate size of a process's state and mailbox
workers        the CPU usage and the memory of the OS processes that the node has started
cpu_sampler    the CPU share of each process and key, by sampling
interception   the replacement of `Process.send` for the next two modules
message_trace  message tracing, and the recent messages of a process
mailbox_watch  `MESH_MAILBOX_WARN`
deadlock       the warning that `main` waits forever
crash_context  the process, message and state of a crash report
value_preview  bounded text for the values in a crash report, and for the state of a key
tracing        distributed traces, which are exported with OpenTelemetry
"""
