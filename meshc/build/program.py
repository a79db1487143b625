"""The result of compilation: code objects, and the metadata needed to run them."""

lazy from types import CodeType

ENTRY_MODULE = "mesh.main"
"""The Python name of the entry module, regardless of its file name."""


class Program:
    """A compiled program.

    Attributes:
        codes: The code of each module by Python name, in dependency order.
        uses_processes: Whether the program needs the scheduler, and therefore Trio.
        warnings: The compiler's warnings, rendered without and with colour. Each string is empty or
            ends in a newline.
        compiler_files: The files of the compiler that earlier processes loaded to compile the
            program's cached modules.
    """

    __slots__ = ("codes", "compiler_files", "uses_processes", "warnings")

    def __init__(
        self, codes: dict[str, CodeType], uses_processes: bool, warnings: tuple[str, str]
    ) -> None:
        self.codes = codes
        self.uses_processes = uses_processes
        self.warnings = warnings
        self.compiler_files: list[str] = []
