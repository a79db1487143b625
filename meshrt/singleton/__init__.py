"""Cluster singletons. `manager` has the process that each node runs for a singleton."""
