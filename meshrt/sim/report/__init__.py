"""The report of a failed run. All functions are pure."""
