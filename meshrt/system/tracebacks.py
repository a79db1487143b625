"""Release of the stack frames that a handled exception refers to."""


def drop_tracebacks(error: BaseException) -> None:
    """Remove the tracebacks of `error`, of its causes and of the members of its groups.

    A frame that stores an exception forms a reference cycle with its traceback, as in a failed
    `trio.open_tcp_stream`. The cycle keeps the variables of every frame, such as a request's body.
    """
    errors = [error]
    for current in errors:
        current.__traceback__ = None
        members = current.exceptions if isinstance(current, BaseExceptionGroup) else ()
        related = (current.__cause__, current.__context__, *members)
        errors += [other for other in related if other is not None and other not in errors]
