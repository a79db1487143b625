"""The HTTP client: `Http`, and `HTTP.get` and `HTTP.post`.

    requests     requests under construction, and the Ints by which programs know them
    pool         connections, TLS, redirects
    leftovers    bytes behind an answer, which end its connection
    exchange     a request sent and its answer read, with all limits
    streams      bodies handed to a function piece by piece, or written to a file
    charsets     text of bytes, as a server names it
    failures     what programs are told of exceptions

Requests go through `httpx2` on Trio: the line of httpx that is maintained. The pool of httpx itself
loses the place of a request that is cancelled while others wait for a connection, and is stuck for
good after a few time limits or killed processes.
"""
