"""The scratch space of the checks, which is apart from all data and is removed afterwards."""

import os
import sqlite3
from abc import ABC, abstractmethod
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from secrets import token_hex
from shutil import rmtree

import trio

from meshrt.durable.store.interface import StoreFailure
from meshrt.durable.store.sqlite.store import SqliteProcessStore
from meshrt.durable.store.tables import SqlStore


class Scratch(ABC):
    """A place for one store. Its asynchronous methods raise `StoreError`.

    Attributes:
        name: A random name.
        engine: The name and the version of the database, once `create` has returned.
        place: The scratch space in messages, such as "the schema NAME".
    """

    def __init__(self) -> None:
        self.name = f"mesh_check_{token_hex(8)}"
        self.engine = self.place = ""

    @asynccontextmanager
    async def created(self) -> AsyncIterator[None]:
        """Create the space, and remove it after the block, even if that is cancelled."""
        try:
            await self.create()
            yield
        finally:
            if self.place:
                with trio.CancelScope(shield=True):
                    await self.remove()

    @abstractmethod
    def connect(self) -> SqlStore:
        """Return a new connection. The first that opens the store creates its tables."""

    @abstractmethod
    async def empty(self) -> None:
        """Remove everything that a check has stored. Its connections must be closed."""

    @abstractmethod
    async def create(self) -> None:
        """Create the space. `place` must be set whenever it may exist."""

    @abstractmethod
    async def remove(self) -> None:
        """Remove the space, or raise an error that names it."""


class FileScratch(Scratch):
    """A directory beside the SQLite file `path`, so that it is on the same file system."""

    def __init__(self, path: str) -> None:
        super().__init__()
        self._directory = os.path.join(os.path.dirname(os.path.realpath(path)), self.name)

    def connect(self) -> SqlStore:
        return SqliteProcessStore(os.path.join(self._directory, "store.db"))

    async def empty(self) -> None:
        await self.remove()
        await self.create()

    async def create(self) -> None:
        try:
            os.mkdir(self._directory, 0o700)
        except OSError as error:
            parent = os.path.dirname(self._directory)
            raise StoreFailure(f"cannot create a directory in {parent}: {error.strerror}") from None
        self.engine = f"SQLite {sqlite3.sqlite_version}"
        self.place = f"the directory {self._directory}"

    async def remove(self) -> None:
        try:
            rmtree(self._directory)
        except OSError as error:
            raise StoreFailure(f"cannot remove {self.place}: {error.strerror}") from None
