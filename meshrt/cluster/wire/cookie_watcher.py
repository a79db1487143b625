"""The cookie watcher, which applies changes of the cookie files to open connections."""

from collections.abc import Callable
from typing import Final

import trio

from meshrt.cluster.wire.cookies import CookieFiles
from meshrt.cluster.wire.transport import TlsConnection

CHECK_INTERVAL: Final = 1.0
"""The seconds between two checks."""

_REVOKED: Final = "its cookie was removed, and it has not proved a current one"


class CookieWatcher:
    """The connections that were authenticated with a cookie from `files`. `report` logs a line."""

    def __init__(self, files: CookieFiles, report: Callable[[str], object]) -> None:
        self.files = files
        self._report = report
        self._connections: list[TlsConnection] = []

    def add(self, connection: TlsConnection) -> None:
        """Watch `connection` until it closes."""
        self._connections.append(connection)

    async def run(self) -> None:
        """Call `check` periodically until cancelled."""
        while True:
            self.check()
            await trio.sleep(CHECK_INTERVAL)

    def check(self) -> None:
        """Read the files, prove new cookies, and close the connections that share none."""
        cookies = [cookie for cookie in self.files.read() if cookie]
        self._connections = [each for each in self._connections if not each.closed]
        for connection in self._connections:
            proofs = connection.reauthentication.check(cookies)
            if connection.reauthentication.is_revoked:
                connection.abort(_REVOKED)
                # The owner of a connection to a node logs its loss.
                if connection.peer.is_tool:
                    self._report(f"connection to {connection.peer.name} closed: {_REVOKED}")
            elif proofs is not None:
                connection.send(proofs)
