"""TCP servers and clients, whose sockets are pids.

lines       the splitting of input into lines, without I/O
connection  the transport of a socket: input, output and closing
server      the listener and its graceful shutdown
client      connecting, with DNS and TLS
"""
