"""Effect analysis: function colouring, which decides whether a function becomes a generator.

callbacks          lists the library functions whose callbacks are part of their callers
facts              collects the direct effects and the callees of each body of code
analysis           propagates these facts over the call graph
python_placement   decides which Python calls run in worker processes
"""

from meshc.effects.analysis import Effects, NodeBuild, analyse, bound_to_processes
from meshc.effects.facts import Unit

__all__ = ["Effects", "NodeBuild", "Unit", "analyse", "bound_to_processes"]
