"""A client's connection to its own program."""

from meshrt.cluster.clients.client.requests import Request
from meshrt.cluster.clients.gateway.operations import OPERATIONS, RequestFailed
from meshrt.cluster.wire import statuses
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.messages import ClientRequest
from meshrt.process.api import Process
from tests.unit.durable.entities.driving import Steps


class Gateway:
    """Makes `main` a client of its own program.

    Attributes:
        peer: The client. The node reads it from this object, which is also its connection.
        copies: The number of times that each request arrives.
        elapsed_ms: The part of each timeout that has passed when a request arrives.
    """

    def __init__(self) -> None:
        self.requests: list[Request] = []
        self.peer = PeerInfo("client", 1)
        self.copies = 1
        self.elapsed_ms = 0

    def exchange(self, me: Process, _cluster: object, request: Request) -> Steps:
        self.requests.append(request)
        number = len(self.requests)
        ms = round(request.timeout * 1000) - self.elapsed_ms
        try:
            for copy in range(self.copies):
                age = 0 if copy else None
                message = ClientRequest(
                    number, request.operation, request.arguments, ms, 9, number, age, ()
                )
                reply = yield from OPERATIONS[request.operation](me, self, message)
        except RequestFailed as failure:
            return failure.status, failure.text
        return statuses.OK, reply
