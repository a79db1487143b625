"""The HTTP client: `Http`, `HTTP.get` and `HTTP.post`.

    requests        requests under construction, and their Int handles
    pool            connection pools, TLS and redirects
    trailing_bytes  closing of connections that have extra bytes after a response
    exchange        one request and its response, with timeouts and size limits
    streams         response bodies streamed to a function or a file
    charsets        decoding of response bodies
    errors          conversion of exceptions to error messages

Requests go through `httpx2`, the maintained line of httpx, on Trio. The pool of httpx itself
leaks a slot when a request is cancelled while others wait for a connection, so it hangs after a
few timeouts or killed processes.
"""
