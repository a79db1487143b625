"""The HTTP client: `Http`, `HTTP.get` and `HTTP.post`.

    requests         requests under construction, and their Int handles
    errors           conversion of exceptions to error messages
    retries          the errors after which a program may repeat a request
    metrics          the counters of all requests
    progress         the stages of a request, with their timeouts
    redirects        rules for following redirects
    h11_limits       limits for the HTTP parser
    trailing_bytes   closing of connections that have extra bytes after a response
    trust            the certificate authorities that clients trust
    proxies          the choice of a proxy from the environment
    network          the sockets below the pools
    pool             connection pools
    content_codings  decompression of response bodies
    charsets         decoding of response bodies to text
    body             reading of response bodies in short steps
    exchange         one request and its response, with timeouts and size limits
    streams          response bodies streamed to a function or a file
    instrument       the events of requests
    spans            the tracing of requests

Requests go through `httpcore2`, the transport of `httpx2`, which provides the types for URLs and
messages. These are the maintained line of httpx. The pool of httpx itself leaks a slot when a
request is cancelled while others wait for a connection, so it hangs after a few timeouts or killed
processes.
"""
