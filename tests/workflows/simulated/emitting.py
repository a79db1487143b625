"""Python code of a step. All machines share this module and the names that it imports."""

from meshrt.python import StreamHandle, current_step


def emit(stream: StreamHandle[int], number: int) -> None:
    current_step().emit(stream, number)
