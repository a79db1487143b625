"""The result of compilation: code objects, and the metadata needed to run them.

A `Program` has the code objects by Python module name, whether the program uses processes, and the
rendered warnings. The code of the package `mesh` sets two globals:

* `__mesh_package__` is the `name` in the manifest, if there is one. A file that is run by its path
  has the name of the project that contains it, and the REPL has none.
* `__mesh_build__` has the fields of a `meshc.effects.NodeBuild`, in a program with processes and
  several modules. The node sends them when a session of the remote REPL opens. The session compiles
  only its inputs, but needs the calling conventions of the node's modules.
"""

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
