"""The simulated I/O: clocks, entropy, sockets, files, threads, OS processes and Trio's loop.

clocks         virtual clocks and seeded entropy
trio_loop      Trio's clock, I/O manager and task order
network        in-memory sockets
servers        HTTP, WebSocket and TCP servers on those sockets
http_clients   the clients of the same protocols
http_messages  the boundaries, trace events and losses of HTTP messages
external       the machines of `Sim.external`, and their default ports
environment    environment variables, host names, OS process IDs and DNS
sqlite         the real library without threads
store          the store's child process and clock
files          a directory for each machine
stdio          output as trace events
signals        SIGTERM for one machine
threads        offloaded work
guard          an audit hook that fails the run for all other I/O
seccomp        a system call filter that does the same for C code
"""
