"""The built-in structs of the standard library.

bootstrap_status  the result of `Node.start_from_env`
continuity        the results of `Continuity`
http_response     the response of the HTTP client
"""
