"""Type inference.

`infer(scope, typed_before)` checks one module; the modules it imports come first. `kept_groups` has
what is taken over when it is checked again, `entry` whether it can be started.
"""

from meshc.types.infer import infer

__all__ = ["infer"]
