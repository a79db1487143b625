"""The program's node, for the modules that must not load `meshrt.cluster.node.driver`."""

from typing import Any, Final

from meshrt.process.core.run_state import RunLocal

CURRENT_NODE: Final[RunLocal[Any]] = RunLocal()
"""The `Node`, once it exists. It may be stopped. Its class belongs to a higher layer."""
