"""The Mesh compiler and its tools.

The layers, from the bottom up. Each imports only from those before it.

source              source files and spans
confinement         restricts file access to a root directory
source_directories  lists the directories of a project, without its environments
cache_directory     locates the user's cache directory, and checks its owner
records             the `dataclass` of the passes, which generates each method on first use
sim_options         the `--sim-*` options of `meshc test` and pytest
cache_entries       the file format of the caches, and the cache of the compiler's own tables
library_table       the standard library by name, whose files are imported on first use
diagnostics         errors as data, the page of each error code, and rendering
manifest            `mesh.toml`, `mesh.lock` and the packages that they list
discovery           finds the files of a program
syntax              the lexer, the layout pass, the grammar, the AST and error recovery
modules             the module graph, imports and visibility
types               type inference and checking
effects             effect analysis
ranges              integer range analysis
lower               translates the typed Mesh AST to a Python AST
optimize            the list of all optimizations, and the passes over the Python AST
bindings            the Python package of a Mesh project, and its type stubs
build               the driver, incremental compilation, the caches and `.pyc` files
reporting           writes diagnostics, status lines and GitHub annotations to standard error
tools               the language server, formatter, REPL, test runner and the other tools
importer            the import hook for Mesh projects
cli                 the command line
pytest_plugin       `*.test.mpl` files and cluster fixtures for pytest, without `cli`

docs/internals/compiler.md describes the design.
"""

__version__ = "0.6.0"

MANIFEST = "mesh.toml"
PACKAGES = ".mesh", "packages"
"""The path components of the directory in a project that holds installed published packages."""


class ProjectError(Exception):
    """An error that prevents compilation of a whole project. The message is one line for the
    user.
    """
