"""The run mode: the way in which Mesh code was started in this OS process."""


def _do_nothing() -> None:
    """Ignore an event that only the launcher needs."""


class RunMode:
    """Flags that are set at start-up, and keep their values for the life of the OS process.

    Attributes:
        is_standalone: Whether the OS process is a Mesh program, and not a Python host.
        is_built: Whether the program comes from `meshc build`, as an executable or unpacked.
        is_debugged: Whether the program was started under a debugger.
        is_hosted: Whether a Python program has imported a Mesh package.
        is_python_worker: Whether the OS process is a Python worker of a node, or its fork server.
        is_simulated: Whether this copy of the runtime belongs to a machine of `Sim.run`. Such a
            copy exports no traces, measures no lag, preloads no modules, leaves the interpreter's
            settings alone, and does not warn about a new store.
        can_start_client: Whether the loaded program has code that starts a client.
        can_serve: Whether the loaded program has code that starts a server or a node.
        is_supervised: Whether the OS process is a node of the launcher, which handles a second
            signal.
        hosts_on_demand: Whether the entity runtime waits for a call or a node before it starts.
        runs_schedules: Whether the program starts the runs of its cron schedules.
        forbid_restart: A function that tells the launcher, if there is one, that a restart of this
            node would fail in the same way.
        report_can_serve: A function that tells the launcher, if there is one, about `can_serve`.
        report_serving: A function that tells the launcher, if there is one, that this program is a
            server, whose output may be dropped.
        start_heartbeats: A function that starts the reports to the launcher, if there is one. It
            must be called under Trio.
        disable_watchdog: A function that tells the launcher, if there is one, not to kill this OS
            process when its heartbeats stop.
    """

    def __init__(self) -> None:
        self.is_standalone = False
        self.is_built = False
        self.is_debugged = False
        self.is_hosted = False
        self.is_python_worker = False
        self.is_simulated = False
        self.can_serve = self.can_start_client = False
        self.is_supervised = False
        self.hosts_on_demand = False
        self.runs_schedules = True
        self.forbid_restart = self.report_can_serve = self.report_serving = _do_nothing
        self.start_heartbeats = self.disable_watchdog = _do_nothing


RUN_MODE = RunMode()
