"""The store of entities and leases. `interface` defines its operations."""
