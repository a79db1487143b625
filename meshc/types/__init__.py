"""Type inference.

`infer(scope, typed_before)` checks one module. The modules that it imports must be checked first.
`inference_cache` and `invalidation` reuse results when a module is checked again. `main_check`
checks that a program has a `main` function. `untyped_values` detects values that escape the type
checker.
"""

from meshc.types.infer import infer

__all__ = ["infer"]
