"""The library functions that act on the key or the entity whose handler is running.

Each also has a name in `Entity`, as a compatibility feature.
"""

from __future__ import annotations

from typing import Final

KEY_FUNCTIONS: Final = ("Service.key", "Entity.key")
CANCEL_FUNCTIONS: Final = ("Service.cancel", "Entity.cancel")
DELETE_FUNCTIONS: Final = ("Service.delete", "Entity.delete")
OWN_KEY_FUNCTIONS: Final = (*KEY_FUNCTIONS, *CANCEL_FUNCTIONS, *DELETE_FUNCTIONS)

ONLY_KEY: Final = ""
"""The key that generated code passes for a sharded service with a single instance."""
