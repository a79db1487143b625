"""Access to the operating system and the interpreter, for programs with or without processes.

log                logging
crash              crash reports
loading            makes a compiled program importable
settings           the environment variables that Mesh reads, and their validation
unknown_variables  warnings about misspelt `MESH_` variables
run_mode           whether Mesh runs standalone, in a Python host or under the launcher
service_manager    tells systemd that the program is ready
restart_signal     defers SIGUSR2 until the launcher can handle it
platforms          the error for features that Windows lacks
extras             the command that installs an optional package
connect_policy     keeps a Python test from connecting to the application's cluster
crash_mode         the level of detail of crash reports
muting             silences the output of a workflow during a replay
wall_clock         the time of day, which a test of entities stops
uptime             the monotonic time since the start of the program
stdio              standard output and standard error
line_reader        buffered line input for `IO` and the debugger
nonblocking_write  non-blocking writes to a shared file descriptor
short_writes       completes interrupted writes to unbuffered standard streams
output_buffer      bounded buffers for the output of servers
stalled_output     keeps an unread standard stream from blocking a shutdown
terminal           escapes untrusted text for terminals and logs; ANSI styles
redaction          hides secrets in messages
secret_patterns    the names and the forms of secrets outside URLs
offload            the hook that runs blocking calls in a thread
thread_queue       a queue from one thread to another, with few context switches
forking            closes sockets and forgets threads in forked children
lifeline           kills a child when its parent exits
threads            whether a thread of the runtime can start, and a caller can wait for it
descriptors        file descriptor exhaustion, and the connection limit
cores              the usable CPU cores and memory
os_processes       the memory, CPU time and children of other OS processes
atomic_files       replaces a file atomically
disk_sync          flushes files and directories to the disk
ownership          file ownership checks
os_errors          the text of OS errors
tls_errors         keeps the error of a TLS connection from reaching the others
decoding           UTF-8 text without its byte order mark
os_strings         file names, arguments and environment variables that are not UTF-8
tracebacks         releases the frames of a handled exception
allocator          makes `malloc` reuse large buffers
gc_tuning          garbage collector thresholds
heap               cycle collection with short pauses
tracing_switch     the environment variables that enable tracing
"""
