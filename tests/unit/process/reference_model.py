"""Reference model of links, monitors, exit trapping, exit signals and registered names.

The model has no scheduler. Each command runs to completion before the next one starts.
"""

from collections import deque
from dataclasses import dataclass, field

Observation = tuple[object, ...]


@dataclass
class ModelProcess:
    """A model process.

    `watching` maps monitor references to process numbers, and `seen` lists the messages received.
    """

    traps: bool = False
    reason: str | None = None
    links: set[int] = field(default_factory=set)
    watching: dict[int, int] = field(default_factory=dict)
    watchers: dict[int, int] = field(default_factory=dict)
    seen: list[Observation] = field(default_factory=list)

    @property
    def alive(self) -> bool:
        return self.reason is None


class Model:
    """A set of numbered processes. Monitor references are numbered sequentially from 0."""

    def __init__(self) -> None:
        self.processes: list[ModelProcess] = []
        self.names: dict[str, int] = {}
        self.references = 0

    def spawn(self, parent: int | None) -> int:
        self.processes.append(ModelProcess())
        number = len(self.processes) - 1
        if parent is not None:
            self._join(parent, number)
        return number

    def _join(self, a: int, b: int) -> None:
        self.processes[a].links.add(b)
        self.processes[b].links.add(a)

    def link(self, a: int, b: int) -> None:
        if a == b:
            return
        if self.processes[b].alive:
            self._join(a, b)
        else:
            self._signal(a, b, "noproc")

    def unlink(self, a: int, b: int) -> None:
        self.processes[a].links.discard(b)
        self.processes[b].links.discard(a)

    def watch(self, a: int, b: int) -> int:
        ref = self.references
        self.references += 1
        if self.processes[b].alive:
            self.processes[a].watching[ref] = b
            self.processes[b].watchers[ref] = a
        else:
            self.processes[a].seen.append(("down", ref, b, "noproc"))
        return ref

    def unwatch(self, a: int, ref: int) -> bool:
        target = self.processes[a].watching.pop(ref, None)
        if target is None:
            return False
        del self.processes[target].watchers[ref]
        return True

    def exit(self, a: int, b: int, text: str) -> None:
        target = self.processes[b]
        if not target.alive:
            return
        if text == "kill":
            self.end(b, "killed", crashing=True)
        elif target.traps:
            target.seen.append(("exit", a, text))
        elif text != "normal":
            self.end(b, text, crashing=text != "shutdown")

    def register(self, name: str, a: int) -> int:
        if not name or name in self.names or not self.processes[a].alive:
            return 1
        self.names[name] = a
        return 0

    def _signal(self, receiver: int, sender: int, text: str) -> None:
        """Deliver the exit signal of the crashed, linked process `sender` to `receiver`."""
        if self.processes[receiver].traps:
            self.processes[receiver].seen.append(("exit", sender, text))
        else:
            self.end(receiver, text, crashing=True)

    def end(self, number: int, text: str, *, crashing: bool) -> None:
        """Terminate a process and propagate the exit to its links and monitors."""
        ending = deque([(number, crashing)])
        while ending:
            number, crashing = ending.popleft()
            process = self.processes[number]
            if not process.alive:
                continue
            process.reason = text
            self.names = {name: a for name, a in self.names.items() if a != number}
            for other in process.links:
                linked = self.processes[other]
                linked.links.discard(number)
                if linked.alive and linked.traps:
                    linked.seen.append(("exit", number, text))
                elif crashing:
                    ending.append((other, True))
            for ref, watcher in process.watchers.items():
                self.processes[watcher].seen.append(("down", ref, number, text))
                del self.processes[watcher].watching[ref]
            for ref, target in process.watching.items():
                del self.processes[target].watchers[ref]
            process.links, process.watchers, process.watching = set(), {}, {}
