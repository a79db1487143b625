"""The inspector: a subprocess that imports Python packages, and answers one query about them.

It reads its pickled arguments from standard input. It writes a line of JSON with the name of each
module that it starts to import, and a last line with an object that has a `response` or an `error`.
"""

import faulthandler
import inspect
import json
import os
import pickle
import sys

from meshc.tools.python_signatures.expressions import check
from meshc.tools.python_signatures.names import Finder, Missing
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.python.calls.django_support import guard_databases, set_up
from meshrt.python.imports.module_path import add_project
from meshrt.python.imports.name_lookup import add_directories
from meshrt.python.imports.project_package import offer, project_name
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import DJANGO_DATABASES
lazy from meshc.tools.python_signatures.generate import generate


def main() -> None:
    """Answer the query on standard input, and exit."""
    query, root, setup, is_test = pickle.load(sys.stdin.buffer)
    # An endless import must not outlive a client that is killed.
    faulthandler.dump_traceback_later(int(sys.argv[1]), exit=True)
    output = os.fdopen(os.dup(1), "w")
    # The client discards standard error.
    os.dup2(2, 1)
    del sys.argv[1:]
    # As in a running program, an `install` or a `connect` in an imported module has no effect.
    RUN_MODE.is_standalone = True
    if is_test:
        TEST_MODE.is_active = True
        DJANGO_DATABASES.set("{}")
    add_project(root)
    offer(project_name(root))
    if setup:
        add_directories(os.path.abspath(setup[0]), setup[1])

    def before_import(name: str) -> None:
        if name not in sys.modules:
            print(json.dumps(name), file=output, flush=True)
        if setup and setup[2] and name.partition(".")[0] not in sys.stdlib_module_names:
            set_up(setup[2])
        else:
            guard_databases()

    finder = Finder(before_import)
    answer: dict[str, object]
    try:
        if isinstance(query, str):
            answer = {"response": generate(query, finder)}
        else:
            findings = [found for declared in query for found in check(declared, finder)]
            answer = {"response": findings, "files": _loaded_files()}
    except Missing as missing:
        answer = {"error": str(missing)}
    except Exception as error:
        answer = {"error": f"cannot inspect the Python code: {type(error).__name__}: {error}"}
    print(json.dumps(answer), file=output, flush=True)
    # The threads and exit handlers of the imported modules could block a normal exit.
    os._exit(0)


def _loaded_files() -> list[str]:
    modules = list(sys.modules.values())
    files = (inspect.getattr_static(module, "__file__", None) for module in modules)
    return [file for file in files if isinstance(file, str)]
