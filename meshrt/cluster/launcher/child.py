"""The set-up of a forked child of the launcher as a node."""

import faulthandler
import os
import signal
from dataclasses import replace

from meshrt.cluster.formation.bootstrap import LAUNCHED
from meshrt.cluster.launcher.node import FORBIDS_RESTART, IS_UNWATCHED, Node
from meshrt.cluster.launcher.reporter import Reporter
from meshrt.cluster.launcher.run import DUMP_SIGNAL, Run
from meshrt.cluster.launcher.settings import set_node_variables
from meshrt.process.sockets.listener import SHARED_LISTEN
from meshrt.process.sockets.sharing import PortClient
from meshrt.system.forking import close_on_fork
from meshrt.system.lifeline import kill_group_at_eof
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.stdio import ERROR, write_now


def become_node(
    node: Node, index: int, peers: tuple[str, ...], accept_times: memoryview[float]
) -> None:
    """Turn a forked child into `node`, whose `index` counts from 0. It will wait for `peers`."""
    # In its own session, the node receives Ctrl-C only through the launcher.
    os.setsid()
    kill_group_at_eof(os.dup(node.lifeline))
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    # The empty handler of SIGUSR2 stays, because `pkill` cannot tell a node from its launcher.
    if callable(signal.getsignal(signal.SIGHUP)):
        signal.signal(signal.SIGHUP, signal.SIG_DFL)
    with open(os.devnull) as null:
        os.dup2(null.fileno(), 0)
    for pipe in node.pipes:
        pipe.connect()
    ERROR.write = write_now
    set_node_variables(index, len(node.plan.peers))
    channel = node.far.dup()
    close_on_fork(channel)
    SHARED_LISTEN.append(PortClient(channel, accept_times, index).listen)
    LAUNCHED.append(replace(node.plan, peers=peers))
    RUN_MODE.is_supervised = True

    def forbid_restart() -> None:
        node.flags[FORBIDS_RESTART] = 1

    def disable_watchdog() -> None:
        node.flags[IS_UNWATCHED] = 1

    RUN_MODE.forbid_restart, RUN_MODE.disable_watchdog = forbid_restart, disable_watchdog
    assert node.run is not None
    _connect(node.run, index + 1)


def _connect(run: Run, number: int) -> None:
    """Prepare the heartbeats and the stack dump of node `number`."""
    reports = run.node_reports.dup()
    close_on_fork(reports)
    RUN_MODE.start_heartbeats = Reporter(reports, number).start
    # This handler is C code, so it also runs while a call holds the GIL. It then chains to the
    # default action, so a paused node does not accept another request before it dies.
    signal.signal(DUMP_SIGNAL, signal.SIG_DFL)
    faulthandler.register(DUMP_SIGNAL, os.dup(run.node_dumps.fileno()), chain=True)
