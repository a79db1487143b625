"""The compiler and the runtime, which run one build after another on a store in memory."""

import sys
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from importlib import import_module
from typing import Any

import pytest
import trio

from meshc.build.pipeline import CompilationFailed, analyse_program, program_of
from meshc.cli.commands import compat_store
from meshc.diagnostics import render
from meshc.optimize.pipeline import ALL_PASSES
from meshc.tools.compat import contract_of
from meshrt import values
from meshrt.cluster.terms.codec import RETIRED_FIELDS
from meshrt.durable.entities import runtime
from meshrt.durable.entities.admin.states import rewrite_states
from meshrt.durable.entities.schemas.start_up import admit
from meshrt.durable.entities.schemas.tasks import Task
from meshrt.durable.schema.comparison import differences
from meshrt.durable.schema.difference import Difference
from meshrt.durable.schema.registry import SCHEMA_TEXTS
from meshrt.durable.schema.source_names import SOURCE_NAMES
from meshrt.durable.store.interface import Member
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.workflows.registry import WORKFLOWS
from meshrt.process.api import Process
from meshrt.program import startup as program
from meshrt.system.loading import loader
from meshrt.system.wall_clock import wall_clock
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from tests.support.builds import inputs_of

Steps = Generator[Any, Any, Any]

_TIMEOUT = 60.0
_PEER = 1

# The state of an OS process that belongs to its build.
_REGISTRIES: list[Any] = [
    values.TYPES,
    runtime.TYPES,
    WORKFLOWS,
    SCHEMA_TEXTS,
    SOURCE_NAMES,
    RETIRED_FIELDS,
]


class Refused(Exception):
    """The check at start-up has refused a build, with this message."""


class Build:
    """A compiled program.

    Attributes:
        retired_fields: The result of the last check at start-up, which a running node keeps.
    """

    def __init__(self, sources: Mapping[str, str], *, is_optimized: bool) -> None:
        try:
            analysis = analyse_program(inputs_of(sources))
        except CompilationFailed as failed:
            raise AssertionError("\n".join(map(render, failed.diagnostics))) from None
        self.contract = contract_of(analysis.modules)
        self.stored_contract = contract_of(analysis.modules, only_stored=True)
        self._analysis = analysis
        self._disabled = frozenset(() if is_optimized else ALL_PASSES)
        self._codes: Any = None
        self.retired_fields: set[tuple[str, str]] = set()

    def differences_from(self, old: Build) -> list[Difference]:
        """Return the result of `meshc compat OLD NEW`."""
        return differences(old.contract, self.contract)

    @contextmanager
    def loaded(self) -> Iterator[Any]:
        """Provide the entry module, as in a new OS process."""
        self._codes = self._codes or program_of(self._analysis, self._disabled).codes
        copies = [registry.copy() for registry in _REGISTRIES]
        # The built-in types stay.
        for registry in _REGISTRIES[1:]:
            registry.clear()
        try:
            loader.install(self._codes)
            yield import_module("mesh.main")
        finally:
            sys.meta_path.remove(loader.install({}))
            # A module of the runtime registers its types only when it is first imported.
            copies[0] |= {
                n: t for n, t in values.TYPES.items() if not n.startswith(("Core", "Lib"))
            }
            for registry, copy in zip(_REGISTRIES, copies, strict=True):
                registry.clear()
                registry.update(copy)


class _LastingStore(MemoryStore):
    async def aclose(self) -> None:
        """Keep the data for the next build."""


class Node:
    """A running build."""

    def __init__(self, me: Process, module: Any, machine: Machine) -> None:
        self._me, self._module, self._machine = me, module, machine

    def call(self, function: str, *arguments: Any) -> Steps:
        """Call a function of the entry module, and return its result in the form of `plain`."""
        return plain((yield from getattr(self._module, function)(self._me, *arguments)))

    def settle(self) -> Steps:
        """Wait until the casts, the due timers and the steps have run."""
        driver = runtime.current_driver()
        wall_clock.advance_to(self._machine.now)
        driver.host.inbox.scanner.restart()

        def is_idle() -> bool:
            return driver.host.inbox.is_idle and all(check() for check in driver.idle_checks)

        assert (yield from self._me.trio(driver.until, is_idle, _TIMEOUT))
        assert not self._machine.store.errors

    def rewrite(self, entity_type: str) -> Steps:
        """Run `meshc entities upgrade TYPE --all`."""
        store = self._machine.store
        _, failures = yield from self._me.trio(rewrite_states, store, entity_type, _TIMEOUT)
        assert not failures


class Machine:
    """A store and a clock, which the runtime uses while `patch` is in effect.

    Attributes:
        now: The time in milliseconds. `Node.settle` applies a change of it.
    """

    def __init__(self, patch: pytest.MonkeyPatch) -> None:
        self.now = 2_000_000_000_000
        self.store = _LastingStore(lambda: self.now)

        async def existing_store(*_arguments: Any, **_options: Any) -> MemoryStore:
            return self.store

        patch.setattr(runtime, "configured_store", lambda: self.store)
        patch.setattr(compat_store, "existing_store", existing_store)

    def close(self) -> None:
        trio.run(MemoryStore.aclose, self.store)

    def compat(self, build: Build, peer: Build | None) -> list[Difference]:
        """Return the result of `meshc compat NEW`, while a node of `peer` runs."""

        async def compare() -> list[Difference]:
            await self.store.join(Member(_PEER, "peer", ()))
            await self._mark_member(peer)
            try:
                return await compat_store._compare(None, build.stored_contract, {}, "")
            finally:
                await self.store.evict(_PEER, 0)

        return trio.run(compare)

    async def _mark_member(self, build: Build | None) -> None:
        if build is not None:
            sql = "UPDATE _mesh_store_members SET schema_digest = $1 RETURNING 1"
            assert await self.store.select(sql, build.stored_contract.digest)

    def start(self, build: Build, body: Callable[[Node], Steps], peer: Build | None) -> None:
        """Start a node of `build` beside a node of `peer`, and run `body`. Raises `Refused`."""

        def admit_beside_peer(*arguments: Any, **options: Any) -> Task[None]:
            # Only a node can join a store that has other members. The candidate's row has no
            # schema until it is admitted, so it can represent the peer's.
            yield partial(self._mark_member, peer)
            yield from admit(*arguments, **options)
            build.retired_fields = set(RETIRED_FIELDS)

        self._run(build, body, admit_beside_peer)

    def resume(self, build: Build, body: Callable[[Node], Steps]) -> None:
        """Run `body` on a node that has not seen the schemas that were recorded since its start."""

        def skip_check(*_arguments: Any, **_options: Any) -> Task[None]:
            RETIRED_FIELDS.update(build.retired_fields)
            yield 0.0

        self._run(build, body, skip_check)

    def _run(self, build: Build, body: Callable[[Node], Steps], admission: Any) -> None:
        failures: list[Exception] = []

        def main(me: Process) -> Steps:
            wall_clock.stop()
            # This imports the modules that only declare types.
            module.__mesh_main__(me)
            wall_clock.advance_to(self.now)
            driver = runtime.current_driver()
            driver.on_refused.clear()
            try:
                yield from me.trio(driver.until, driver.admission.is_complete, _TIMEOUT)
                if driver.writer.refusal:
                    raise Refused(driver.writer.refusal)
                assert driver.admission.is_complete()
                yield from body(Node(me, module, self))
            except Exception as failure:
                failures.append(failure)
                driver.stop()

        with build.loaded() as module, pytest.MonkeyPatch.context() as patch:
            patch.setattr("meshrt.durable.entities.schemas.step.admit", admission)
            status = program.run(main, halt=True)
        if failures:
            raise failures[0]
        assert status == 0


def plain(value: Any) -> Any:
    """Convert a struct to a dict, a variant to a pair, and any other collection to a list."""
    if isinstance(value, values.Struct):
        parts = map(plain, value.__class__.mesh_parts(value))
        return dict(zip(value.mesh_fields, parts, strict=True))
    if isinstance(value, values.Variant):
        payload = [plain(part) for part in value.__class__.mesh_parts(value)]
        return payload if value.mesh_type == "Option" else (value.mesh_name, payload)
    if isinstance(value, Map):
        assert [key for key, _ in value.pairs()] == [*range(len(value))]
        return [plain(item) for _, item in value.pairs()]
    return [plain(item) for item in value] if isinstance(value, List | tuple) else value
