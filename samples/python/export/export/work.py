"""The step of the export. Its first attempt fails after two files."""

from exporter.jobs import progress

from meshrt.python import Retry, current_step


def copy(files: int) -> None:
    step = current_step()
    for number in range(1, files + 1):
        step.emit(progress(), number)
        if number == 2 and step.attempt == 1:
            raise Retry("the disk is busy", delay=10)
