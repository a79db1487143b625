"""Collection and validation of a module's declarations, before any body is checked."""
