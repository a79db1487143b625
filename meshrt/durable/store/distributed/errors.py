"""The errors of statements that the store expects, and handles itself."""

from meshrt.durable.store.interface import StoreFailure


class UnmetCondition(StoreFailure):
    """A statement of `statements.required` has aborted its transaction."""


class DuplicateKey(StoreFailure):
    """A statement has inserted a row that exists."""
