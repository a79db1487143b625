"""A node closes the session of a lost REPL. Both sides run in virtual time, without a network."""

from collections.abc import Awaitable, Callable
from types import SimpleNamespace
from typing import Any

import pytest
import trio
from trio.testing import MockClock

from meshc.cli.commands import repl_remote
from meshrt.cluster.admin.admin_client import AdminRequestError
from meshrt.cluster.repl import remote
from meshrt.cluster.repl.evaluation import Job


class Link:
    """A REPL's client and its session on a node, whose inputs never finish."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.client = repl_remote.RemoteEvaluator("a@h:1", lambda: "cookie")
        self.is_cut = False
        self.interrupts: list[object] = []
        self.sessions: dict[str, Any] = {}
        self.shutdown_hooks: list[Callable[[], Awaitable[None]]] = []
        self.clock = MockClock(autojump_threshold=0)
        self.scheduler = SimpleNamespace(at_shutdown=self.shutdown_hooks.append, wake=self._start)
        process = SimpleNamespace(interrupt=self.interrupts.append)
        monkeypatch.setattr(remote, "spawn", lambda _body: process)
        monkeypatch.setattr(remote, "_sessions", self.sessions)
        monkeypatch.setattr(remote, "scheduler", self.scheduler)
        monkeypatch.setattr(repl_remote, "scheduler", self.scheduler)
        monkeypatch.setattr(repl_remote, "request", self._request)

    def _start(self) -> None:
        for session in self.sessions.values():
            session.evaluator.running = True

    async def _request(self, _subject: str, arguments: tuple[Any, ...], *_: object) -> Any:
        if self.is_cut:
            raise AdminRequestError("node is unreachable")
        try:
            return await remote._handle_session_request("tool", arguments)
        except ValueError as error:
            raise AdminRequestError(str(error)) from None

    def start_input(self) -> None:
        self.scheduler.nursery.start_soon(self.client.run, Job({}), "forever()")

    def play(self, scenario: Callable[[], Awaitable[None]]) -> None:
        async def main() -> None:
            async with trio.open_nursery() as self.scheduler.nursery:
                await self.client.open()
                await scenario()
                self.scheduler.nursery.cancel_scope.cancel()

        trio.run(main, clock=self.clock)


@pytest.fixture
def link(monkeypatch: pytest.MonkeyPatch) -> Link:
    return Link(monkeypatch)


@pytest.mark.parametrize("has_input", [False, True])
def test_session_closes_only_once_its_repl_is_lost(link: Link, has_input: bool) -> None:
    async def scenario() -> None:
        if has_input:
            link.start_input()
        await trio.sleep(301)
        assert link.sessions and not link.interrupts
        link.is_cut = True
        await trio.sleep(30)
        assert link.interrupts and not link.sessions

    link.play(scenario)


def test_abandoned_input_stops_although_the_network_returns(link: Link) -> None:
    async def scenario() -> None:
        link.start_input()
        await trio.sleep(1)
        link.is_cut = True
        await trio.sleep(5)
        link.is_cut = False
        with trio.fail_after(1):
            outcome = await link.client.run(Job({}), "next()")
        assert "the previous input is still running" in outcome.text
        await trio.sleep(25)
        assert link.interrupts and not link.sessions

    link.play(scenario)


def test_heartbeats_do_not_extend_the_idle_timeout(link: Link) -> None:
    async def scenario() -> None:
        await trio.sleep(610)
        assert not link.sessions

    link.play(scenario)


def test_session_survives_a_pause_of_its_node(link: Link) -> None:
    async def scenario() -> None:
        await trio.sleep(1)
        link.is_cut = True
        link.clock.jump(120)
        await trio.sleep(1)
        assert link.sessions

    link.play(scenario)


def test_repl_closes_its_session_at_shutdown(link: Link) -> None:
    async def scenario() -> None:
        for hook in link.shutdown_hooks:
            await hook()
        assert not link.sessions

    link.play(scenario)
