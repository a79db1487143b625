"""`Run<T>`, `Signal<T>`, `Stream<T>` and `RunStatus`: the structs of the `Workflow` functions."""

lazy from typing import ClassVar

from meshrt.values.adt import Struct, Variant
from meshrt.values.structs.typed_names import show_typed_name

_DERIVES = frozenset({"Eq", "Hash", "Display", "Debug"})


def _show_run(run: Run) -> str:
    return f'Run<{run.type}>({run.workflow}, "{run.id}")'


class Run(Struct):
    """A reference to the run `id` of a workflow.

    `workflow` is the stored name, such as `Main.checkout`, and `type` is the printed result type.
    """

    __slots__ = ("workflow", "id", "type")  # noqa: RUF023 - the order of the fields

    mesh_type = mesh_name = "Run"
    mesh_derives = _DERIVES
    mesh_display = mesh_inspect = _show_run

    def __init__(self, workflow: str, id: str, type: str) -> None:
        self.workflow = workflow
        self.id = id
        self.type = type


class Signal(Struct):
    """The name of a signal whose values have the printed `type`."""

    __slots__ = ("text", "type")

    mesh_type = mesh_name = "Signal"
    mesh_derives = _DERIVES
    mesh_display = mesh_inspect = show_typed_name

    def __init__(self, text: str, type: str) -> None:
        self.text = text
        self.type = type


class Stream(Struct):
    """The name of a stream whose values have the printed `type`."""

    __slots__ = ("text", "type")

    mesh_type = mesh_name = "Stream"
    mesh_derives = _DERIVES
    mesh_display = mesh_inspect = show_typed_name

    def __init__(self, text: str, type: str) -> None:
        self.text = text
        self.type = type


class RunStatus(Struct):
    """The `RunState` of a run, with its current operation, its last error and its attempts.

    `failed` means that the run has completed with `Err`.
    """

    __slots__ = ("state", "operation", "error", "attempts", "failed")  # noqa: RUF023 - their order

    mesh_type = mesh_name = "RunStatus"
    mesh_derives = _DERIVES

    # Stored values name this field as an optional one, so it cannot become required.
    mesh_optional: ClassVar = {"failed": "Bool"}
    mesh_defaults: ClassVar = {"failed": bool}

    def __init__(
        self, state: Variant, operation: str, error: str, attempts: int, failed: bool = False
    ) -> None:
        self.state = state
        self.operation = operation
        self.error = error
        self.attempts = attempts
        self.failed = failed


class ScheduleInfo(Struct):
    """A named schedule. `workflow` is a stored name, and `due` is the time of the next run."""

    __slots__ = ("name", "workflow", "cron", "zone", "due")  # noqa: RUF023 - the order of the fields

    mesh_type = mesh_name = "ScheduleInfo"
    mesh_derives = _DERIVES

    def __init__(self, name: str, workflow: str, cron: str, zone: str, due: int) -> None:
        self.name = name
        self.workflow = workflow
        self.cron = cron
        self.zone = zone
        self.due = due
