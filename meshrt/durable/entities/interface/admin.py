"""An operator's access to stored messages. It needs no driver, and is safe while nodes run."""

from meshrt.durable.entities.admin.messages import discard, read, scan

__all__ = ["discard", "read", "scan"]
