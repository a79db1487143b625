"""The simulator process, which serves the `Sim.run` calls of one test file.

It applies the patches and copies the modules once, and then forks for each run. It has its own
session, so it outlives a signal to the test's process group for long enough to clean up.
"""

import os
import shutil
from contextlib import suppress
from multiprocessing.connection import Connection, wait

from meshrt.sim.run import load, prepare
from meshrt.sim.search.protocol import Request, Verdict
from meshrt.sim.search.seed_search import replay, search
from meshrt.sim.search.workers import Workers, describe_defect
from meshrt.sim.world.trio_loop import UnsupportedTrio


def main(connection: int, lifeline: int, directory: str) -> None:
    """Serve requests until either file descriptor reaches EOF, and then exit.

    Args:
        connection: The socket to the test process. See `meshrt.sim.search.protocol`.
        lifeline: A pipe that is closed when the test runner exits.
        directory: The temporary directory for all runs, which is created and removed here.
    """
    client, runner = Connection(connection), Connection(lifeline)
    try:
        _serve(client, runner, directory)
    except EOFError, ConnectionError:
        pass
    except Exception as defect:
        with suppress(ConnectionError):
            # For example, the disk is full, or the installed version of Trio is not supported.
            is_expected = isinstance(defect, OSError | UnsupportedTrio)
            error = f"the simulator failed: {defect}" if is_expected else describe_defect(defect)
            client.send(Verdict(error=error))
    finally:
        shutil.rmtree(directory, ignore_errors=True)
    # Destroying all copies of the modules would take long.
    os._exit(0)


def _serve(client: Connection, runner: Connection, directory: str) -> None:
    test_build = client.recv()
    request: Request = client.recv()
    os.mkdir(directory, 0o700)
    prepare(test_build)
    while True:
        for name, compiled in request.builds:
            load(name, compiled)
        workers = Workers(request, directory, [client, runner])
        if request.replay is None:
            verdict = search(request, workers, client.send)
        else:
            verdict = replay(request.replay, workers, debugs=request.debugs)
        verdict.lines, verdict.has_unchecked_code = workers.lines, workers.has_unchecked_code
        client.send(verdict)
        if runner in wait([client, runner]):
            return
        request = client.recv()
