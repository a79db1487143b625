"""Observation of running processes. Tracing and sampling cost nothing until they are enabled.

process_info   the data of `Process.info`
overview       the data of `meshc observe`
cpu_sampler    the CPU share of each process, by sampling
interception   the replacement of `Process.send` for the next two modules
message_trace  message tracing, and the recent messages of a process
mailbox_watch  `MESH_CRASH=full` and `MESH_MAILBOX_WARN`
"""
