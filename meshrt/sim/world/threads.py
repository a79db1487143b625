"""Work for threads and other cores, which runs in place after a virtual delay."""

from collections.abc import Callable, Generator
from functools import partial
from types import FunctionType, SimpleNamespace
from typing import Any

import trio

from meshrt.sim import patches
from meshrt.sim.kernel import Incarnation, sim
from meshrt.values.preemption_marks import foreign, preemptible_in_callback


def delay(incarnation: Incarnation) -> float:
    """Draw the time that a thread or a disk takes: 0.05 to 5 ms, log-uniform, in seconds."""
    return float(0.00005 * 100 ** incarnation.random.random())


async def _run_sync(
    function: Callable[..., Any], *arguments: Any, abandon_on_cancel: bool = False, **_options: Any
) -> Any:
    await trio.lowlevel.checkpoint_if_cancelled()
    with trio.CancelScope(shield=not abandon_on_cancel):
        await trio.sleep(delay(sim.running))
    return function(*arguments)


def _in_place(
    me: Any, _limit: object, function: Callable[..., Any], arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    yield from me.sleep(delay(sim.running) * 1000)
    return function(*arguments)


@patches.once
def _replace_trio_threads() -> None:
    patches.replace(trio.to_thread, "run_sync", _run_sync)


@patches.each_copy("meshrt.process.scheduling.thread_offload")
def _offload_in_process(module: Any) -> None:
    # A Trio task would not have the Mesh frames on its stack, which a failure needs.
    patches.replace(module._parked, "generator", _in_place)


@patches.each_copy("meshrt.process.multicore.driver")
def _use_one_core(module: Any) -> None:
    patches.replace(module, "available", lambda: 0)


@patches.each_copy("meshrt.python.calls.thread")
def _call_python_in_place(module: Any) -> None:
    from meshrt.process.core.reason import ExitSignal

    def in_thread(me: Any, _site: object, function: Callable[[], Any]) -> Generator[Any, Any, Any]:
        yield from me.sleep(delay(sim.running) * 1000)
        # The position of a failure should be the call, not the declaration.
        if isinstance(function, FunctionType):
            foreign(function)
        try:
            return function()
        except ExitSignal:
            raise
        except BaseException as failure:
            carried = module.exception_to_raise(failure, is_in_step=module.step_of(me) is not None)
        raise carried

    def call_back(function: Callable[..., Any], *arguments: Any) -> Any:
        # Unlike a callback of inline Python code, a callback from a thread may wait.
        try:
            return function(*arguments)
        except Exception as failure:
            raise module.own_panic(failure) from None

    worker = SimpleNamespace(calls=SimpleNamespace(put=lambda call: call()), leave=lambda: None)
    patches.replace(module, "take_worker", lambda _start: worker)
    patches.replace(module, "in_thread", preemptible_in_callback(in_thread))
    patches.replace(module, "callback_in_place", lambda function: partial(call_back, function))
