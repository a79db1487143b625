"""Loading of the modules that need the optional packages of the extra `observe`."""

from importlib import import_module
from types import ModuleType

from meshrt.system import log
from meshrt.system.extras import install_command
from meshrt.values.panic import StartupFailure


def load_extra(switch: str, module: str) -> ModuleType:
    """Import and return `module`, which the environment variable or function `switch` needs.

    If a package is missing, report that in one line and raise `StartupFailure`.
    """
    try:
        return import_module(module)
    except ImportError as failure:
        package = (failure.name or module).partition(".")[0]
        log.report("error", "mesh.crash", f"{switch} needs {package}: {install_command('observe')}")
        raise StartupFailure from None
