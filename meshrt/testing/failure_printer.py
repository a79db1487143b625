"""The printer for the values in the report of a failed test."""

lazy from typing import Any, Final

from meshrt.values.printer import Printer

__mesh_preemptible__ = True


class _FailurePrinter(Printer):
    def format_with_impl(self, value: Any) -> str | None:
        try:
            return super().format_with_impl(value)
        except Exception:
            # The panic would replace the report of the failure.
            return None


format_for_failure: Final = _FailurePrinter("mesh_inspect").format
"""Format values like `format_value`, but show the fields of a value whose `impl Debug` panics."""
