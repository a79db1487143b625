"""The library functions that act on the key or the entity whose handler is running."""

from typing import Final

KEY_FUNCTION: Final = "Service.key"
CANCEL_FUNCTION: Final = "Service.cancel"
DELETE_FUNCTION: Final = "Service.delete"
OWN_KEY_FUNCTIONS: Final = (KEY_FUNCTION, CANCEL_FUNCTION, DELETE_FUNCTION)

ONLY_KEY: Final = ""
"""The key that generated code passes for a sharded service with a single instance."""
