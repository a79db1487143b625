"""The search for sharded services whose `init` can run again without any visible difference.

The runtime stops the idle keys of such a service that have never changed, so that requests for
unknown keys cost no memory. Another build may compute another first state, so it gets a digest of
the code and not only a flag.
"""

from meshc.types.constraints.solver import Context
from meshc.types.declarations.reachable_code import Modules
from meshc.types.durable.determinism.views import is_repeatable
lazy from meshc.types.durable.determinism.code_digest import code_digest

# Each unchanged key that moves carries the digest.
_DIGITS = 16


def set_init_digests(cx: Context, modules: Modules) -> None:
    """Set `Service.init_digest` for the services of the module. Types must be resolved."""
    for service in cx.typed.services:
        definition = service.definition
        if service.sharding is None or definition.terminate is not None:
            continue
        # A single instance cannot accumulate, so it need not repeat an expensive `init`.
        is_keyless = cx.typed.interface.services[definition.name].is_keyless
        if not is_keyless and is_repeatable(cx, modules, [item.clause for item in service.init]):
            service.init_digest = code_digest(cx.world, modules, [service.init], None)[:_DIGITS]
