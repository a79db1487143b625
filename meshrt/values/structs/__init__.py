"""The built-in structs of the standard library.

bootstrap_status     the result of `Node.start_from_env`
bytes_error          the error of the `Bytes` functions for integers and repetition
continuity           the results of `Continuity`
form_part            a field or a file of an HTML form
http_client_metrics  the result of `Http.metrics`
http_response        the response of the HTTP client
typed_names          `Name<T>` and `Group<T>`
workflows            `Run<T>`, `Signal<T>`, `Stream<T>` and `RunStatus`
ws_message           the result of `WsClient.recv`
"""
