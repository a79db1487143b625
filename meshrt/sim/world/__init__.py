"""The simulated I/O: clocks, entropy, sockets, files, threads, OS processes and Trio's loop."""
