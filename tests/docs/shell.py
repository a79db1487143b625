"""The replay of a document's shell session."""

import os
import re
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path

from tests.docs.code_blocks import TIMEOUT, Block
from tests.support import forking
from tests.support.free_ports import consecutive_ports

IGNORED_OUTPUT = re.compile(r" +$|^Simulating .*\n", re.MULTILINE)

SIMPLE_COMMAND = re.compile(r"((?:\w+=[\w:./@]+ )*)meshc ([-\w ./:@=]+)")
"""A `meshc` command with environment variables that needs no shell, and so can be forked."""


class Shell:
    """A command runner for one directory. Commands followed by `&` run until `close`."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.environment = os.environ | {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "HOME": str(directory),
        }
        self.started: list[subprocess.Popen[str]] = []
        self.job: subprocess.Popen[str] | None = None

    def start(self, line: str) -> subprocess.Popen[str]:
        command, environment = ["sh", "-c", line], self.environment
        if simple := SIMPLE_COMMAND.fullmatch(line):
            command = [*forking.MESHC, *simple[2].split()]
            environment = environment | dict(word.split("=", 1) for word in simple[1].split())
        return forking.Popen(
            command,
            cwd=self.directory,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )

    def run(self, line: str) -> str:
        """Run a command and return its output, or "" for a background command."""
        if assignment := re.fullmatch(r"export (\w+)=(\S+)", line):
            self.environment[assignment[1]] = assignment[2]
            return ""
        if assignment := re.fullmatch(r"export (\w+)=\$\((.*)\)", line):
            printed = self.run(f"{assignment[2]} > .exported")
            self.environment[assignment[1]] = (self.directory / ".exported").read_text().strip()
            return printed
        if directory := re.fullmatch(r"cd (\S+)", line):
            self.directory /= directory[1]
            return ""
        if line == "kill %1":
            # A later command may need the ports of the job.
            assert self.job is not None
            self.job.terminate()
            print(self.job.communicate(timeout=TIMEOUT)[0])
            self.started.remove(self.job)
            self.job = None
            return ""
        if self.job:
            line = line.replace("%1", str(self.job.pid))
        program = self.start(line.removesuffix("&"))
        self.started.append(program)
        if line.endswith("&"):
            self.job = program
            return ""
        return program.communicate(timeout=TIMEOUT)[0]

    def wait_for_job(self, expected: str) -> None:
        """Wait until the last background command has printed these lines, among others."""
        assert self.job is not None and self.job.stdout is not None
        watchdog = threading.Timer(TIMEOUT, os.killpg, (self.job.pid, signal.SIGKILL))
        watchdog.start()
        try:
            for pattern in map(as_pattern, expected.splitlines(keepends=True)):
                while not re.fullmatch(pattern, printed := self.job.stdout.readline()):
                    assert printed, f"the command has not printed {pattern}"
                    print(printed, end="")
        finally:
            watchdog.cancel()

    def interrupt_after(self, line: str, count: int) -> str:
        """Run a command, press Ctrl-C after `count` lines of its output, and return those lines."""
        program = self.start(line)
        self.started.append(program)
        assert program.stdout is not None
        watchdog = threading.Timer(TIMEOUT, os.killpg, (program.pid, signal.SIGKILL))
        watchdog.start()
        printed = "".join(program.stdout.readline() for _ in range(count))
        watchdog.cancel()
        # A terminal signals all programs of a pipeline.
        os.killpg(program.pid, signal.SIGINT)
        program.communicate(timeout=TIMEOUT)
        assert program.returncode in (130, -signal.SIGINT), printed
        return printed

    def reserve_cluster_ports(self) -> dict[str, str]:
        """Move a local cluster to free ports, and return the first three by default port."""
        first, second, third = map(str, consecutive_ports(3))
        # A killed launcher leaves its cookie files behind.
        self.environment |= {"MESH_CLUSTER_PORT": first, "TMPDIR": str(self.directory)}
        return {"4370": first, "4371": second, "4372": third}

    def close(self) -> None:
        """Kill all commands that are still running."""
        for program in self.started:
            try:
                os.killpg(program.pid, signal.SIGKILL)
            except ProcessLookupError:
                # The output of a job that has exited may still be open.
                with program:
                    continue
            print("---", program.args, program.communicate()[0], sep="\n")
        self.started.clear()


def as_pattern(text: str) -> str:
    text = re.sub(r"\d+\.\d+(?= ?s\b)", "…", text)
    # pytest centres its summary, so the padding depends on the number of digits in the duration.
    return re.sub("={10,}", "=+", re.escape(text)).replace("…", "(?s:.*?)")


def play(shell: Shell, session: Block, here: Callable[[str], str]) -> None:
    commands = re.findall(r"^\$ (.*)\n((?:(?!\$ ).*\n)*)", session.text, re.MULTILINE)
    for command, expected in commands:
        if expected and command.endswith(("&", "%1")):
            assert shell.run(here(command)) == ""
            shell.wait_for_job(here(expected))
            continue
        if expected.endswith("^C\n"):
            printed = shell.interrupt_after(here(command), expected.count("\n") - 1) + "^C\n"
        else:
            printed = shell.run(here(command))
        printed = IGNORED_OUTPUT.sub("", printed)
        if printed and not printed.endswith("\n"):
            printed += "\n"
        assert re.fullmatch(as_pattern(here(expected)), printed), (
            f"{session.place}: {command}\n{printed}"
        )
