"""Random scripts. Each has few requests, and aims them at the moments of its faults."""

import random
from dataclasses import replace

from tests.sharding_model.facts import TAKEOVER_TIME
from tests.sharding_model.scripts import Request, Script

_ROOMS = 8
_ACTIONS = {
    "plain": 10,
    "slow": 2,
    "relay": 2,
    "forward": 3,
    "emit": 3,
    "alarm": 1,
    "guard": 1,
    "work": 1.5,
    "later": 1,
    "park": 1,
    "watch": 1,
    "stop": 0.7,
    "panic": 1,
}
_LOCAL_ACTIONS = {*_ACTIONS} - {"relay", "forward"}


def random_script(seed: int) -> Script:
    """Return the script of a seed."""
    story = _Story(random.Random(seed), is_hurried=seed % 10 == 7)
    story.script.load_builds()
    if seed % 10 == 5:
        story.other_builds()
        return story.script
    story.populate()
    if seed % 10 == 7:
        story.stop_beside_a_hung_node()
        story.finish()
        return story.script
    phases = {
        story.restarts: 5,
        story.resize: 3,
        story.crash_in_move: 3,
        story.resets: 1,
        story.resets_in_move: 4,
        story.loss_in_move: 2,
        story.split: 3,
        story.hang_in_move: 1,
        story.mayhem: 3,
    }
    for phase in story.random.choices([*phases], [*phases.values()], k=1 + (seed % 10 == 0)):
        phase()
        story.finish()
    return story.script


def large_script(hosts: int = 37, callers: int = 2) -> Script:
    """Return a script in which one node joins many others, one stops, and one crashes."""
    generator = random.Random(0)
    script = Script([f"h{n}" for n in range(hosts)], [f"c{n}" for n in range(callers)])
    kinds = ("room", "desk", "den", "booth", "hall", "yard")

    def load(keys: range) -> None:
        for kind in kinds:
            calls = [Request(key, kind=kind, is_call=True) for key in keys]
            script.send(generator.choice(script.callers), calls)

    load(range(40))
    script.census()
    for change in (
        lambda: script.start("new"),
        lambda: script.remove("stop", "h1"),
        lambda: script.remove("crash", "h2"),
    ):
        change()
        load(range(40))
        script.census()
    return script


class _Story:
    """The generator of one script. If it `is_hurried`, a stop is shorter than the tick time."""

    def __init__(self, generator: random.Random, *, is_hurried: bool) -> None:
        self.random = generator
        hosts = "abcd"[: generator.choice([2, 2, 3, 3, 3, 3, 4])]
        callers = "x" if len(hosts) == 2 or generator.random() < 0.2 else ""
        step = generator.choice([2, 4, 1000])
        self.script = Script(hosts, callers, step, shutdown_ms=2200 if is_hurried else 25_000)
        self._new_names = iter("efghijkl")
        self._builds = [1, 2] if generator.random() < 0.3 else [1]
        self._desks = 2
        # A few busy keys meet more races than many keys with one request each.
        self._busy = generator.sample(range(_ROOMS), 3)

    def _request(self, pace: int) -> Request:
        generator = self.random
        delay = generator.choice([0, generator.randint(1, 2 * pace)])
        is_call = generator.random() < 0.2
        (kind,) = generator.choices(["room", "desk", "den", "booth"], [12, self._desks / 2, 1, 1])
        if kind != "room":
            key = generator.randrange(self._desks if kind == "desk" else 2)
            action = "kill" if kind == "den" and generator.random() < 0.2 else "plain"
            return Request(key, action, 0, is_call, delay, kind)
        if generator.random() < 0.12:
            action = "list" if generator.random() < 0.25 else "plain"
            return Request(0, action, delay=delay, via="group")
        if generator.random() < 0.01:
            return Request(-1, is_call=True, delay=delay)
        key = generator.choice(self._busy if generator.random() < 0.7 else range(_ROOMS))
        (action,) = generator.choices([*_ACTIONS], [*_ACTIONS.values()])
        is_timed = action in ("alarm", "guard", "work", "later", "park")
        ms = generator.randint(0, 300 if is_timed else generator.choice([0, 10, 60]))
        if action in ("later", "park"):
            return Request(key, action, ms, True, delay)
        via = "pid" if not is_call and generator.random() < 0.3 else "key"
        return Request(key, action, ms, is_call, delay, via=via)

    def _burst(self, count: int = 14, pace: int = 12, names: list[str] | None = None) -> None:
        name = self.random.choice(names or self.script.nodes)
        self.script.send(name, [self._request(pace) for _ in range(count)])

    def _wait(self, longest: int = 40) -> None:
        self.script.sleep(int(longest * self.random.random() ** 2))

    def _stall(self) -> None:
        """Delay one link or one node briefly, which widens the windows of races."""
        script = self.script
        first, second = self.random.sample(script.nodes, 2)
        self._wait(20)
        if self.random.random() < 0.7:
            script.do("cut", first, second)
            self._burst(4)
            self._wait(300)
            script.do("heal")
        else:
            script.do("pause", first)
            self._burst(4)
            self._wait(300)
            script.do("resume", first)

    def _join(self, *, may_send_early: bool = True) -> str:
        name = next(self._new_names)
        warm_up = self.random.choice([0, 0, 50])
        build, subscribes = self.random.choice(self._builds), self.random.random() < 0.5
        self.script.start(name, build=build, warm_up=warm_up, subscribes=subscribes)
        if may_send_early and self.random.random() < 0.3:
            self.script.sleep(2)
            self.script.send(name, [self._request(5) for _ in range(6)], is_early=True)
        return name

    def _deploy(self, name: str) -> None:
        self.script.do("deploy", name, number=self.random.choice(self._builds))

    def populate(self) -> None:
        keys = [key for key in range(_ROOMS) if self.random.random() < 0.85]
        requests = [Request(key) for key in keys]
        requests += [Request(key, "watch") for key in self.random.sample(keys, 1)]
        requests += [Request(key, kind="desk") for key in range(self._desks - 1)]
        requests += [Request(0, kind="den"), Request(self._busy[0], "watch", delay=60, via="pid")]
        self.script.send(self.random.choice(self.script.nodes), requests)
        self.script.census()

    def finish(self) -> None:
        """Send some requests as soon as the members agree, and take the census."""
        self.script.do("await_jobs")
        self.script.await_members()
        self._burst(3, pace=3)
        self.script.census()

    def other_builds(self) -> None:
        """Add a host with another type for desks, and then roll back, or force and repair it."""
        script, generator = self.script, self.random
        self._desks = 5
        self.populate()
        old = [*script.hosts]
        self._builds = [generator.choice([3, 3, 4])]
        self._burst(10)
        new = self._join()
        self._burst(5)
        self._disturb([*old[1:], *script.callers])
        self.finish()
        self._burst(10)
        if generator.random() < 0.5:
            for name in old:
                script.remove("stop", name)
                self._wait()
            self._burst(5)
            self.finish()
        self._builds = [generator.choice([1, 4])]
        self._join()
        self._burst(5)
        script.await_members()
        self._wait(600)
        self._stall()
        script.remove("stop", new)
        self.finish()

    def _disturb(self, victims: list[str]) -> None:
        """Stall a link or a node, or restart one of `victims`, or do nothing."""
        match self.random.choice(["none", "stall", "restart"]):
            case "stall":
                self._stall()
            case "restart":
                self._wait(100)
                self.script.do("restart", self.random.choice(victims))

    def restarts(self) -> None:
        """Restart all hosts but one, or fewer, so that their stops and their joins overlap."""
        script = self.script
        spared = self.random.choice(script.hosts)
        others = [name for name in script.nodes if name != spared]
        self._burst(14, names=[spared, *script.callers])
        for name in self.random.sample(others, self.random.randint(1, min(2, len(others)))):
            self._wait()
            self._burst(5)
            self._deploy(name)
        for _ in range(self.random.randrange(3)):
            self._stall()

    def resize(self) -> None:
        """Add a host, remove one, or do both."""
        script = self.script
        self._burst(14)
        old = [*script.hosts]
        for change in self.random.choice([["join"], ["stop"], ["join", "stop"], ["stop", "join"]]):
            self._wait()
            if change == "stop" and len(old) > 1:
                script.remove("stop", self.random.choice(old))
            else:
                self._join()
            self._burst(5)
        for _ in range(self.random.randrange(3)):
            self._stall()

    def crash_in_move(self) -> None:
        """Crash a node, usually while keys are moving."""
        script = self.script
        victims = [*script.nodes]
        self._burst(14)
        match self.random.choice(["none", "join", "stop"]):
            case "join":
                victims.append(self._join())
            case "stop" if len(script.hosts) > 2:
                script.remove("stop", self.random.choice(script.hosts))
        if self.random.random() < 0.4:
            self._stall()
        self._wait(80)
        victim = self.random.choice(victims if len(script.hosts) > 1 else script.callers or victims)
        script.do("crash", victim)
        self._burst(5)
        if victim in script.nodes:
            self._wait(3000)
            script.do("restart", victim)
            self._burst(5)

    def resets(self) -> None:
        """Break connections, which the nodes restore at once."""
        self._burst(14, pace=6)
        for _ in range(self.random.randint(1, 2)):
            self._wait()
            first, *others = self.random.sample(self.script.nodes, len(self.script.nodes))
            for other in others[: self.random.choice([1, len(others)])]:
                self.script.do("reset", first, other)
            self._burst(5, pace=4)

    def _begin_move(self) -> str:
        """Add or remove a host, and return its name once a key is on the network."""
        script = self.script
        self._burst(14, pace=6)
        if len(script.hosts) > 1 and self.random.random() < 0.5:
            script.remove("stop", name := self.random.choice(script.hosts))
        else:
            name = self._join(may_send_early=False)
        self._burst(5)
        script.await_move(400)
        return name

    def resets_in_move(self) -> None:
        """Break the connections of a host that joins or stops, while keys are on the network."""
        script = self.script
        name = self._begin_move()
        others = [other for other in script.nodes if other != name]
        for _ in range(self.random.randint(1, 3)):
            for other in self.random.sample(others, self.random.choice([1, len(others)])):
                script.do("reset", name, other)
            self._burst(4, pace=4)
            script.await_move(self.random.choice([50, 600]))

    def loss_in_move(self) -> None:
        """Crash a host or cut it off for long, while keys may be on their way to it."""
        script = self.script
        self._begin_move()
        victim = self.random.choice([script.hosts[-1], *script.hosts])
        if len(script.hosts) > 1 and self.random.random() < 0.5:
            script.remove("crash", victim)
            self._burst(5)
            return
        script.do("partition", victim)
        for name in script.nodes:
            self._burst(3, pace=int(TAKEOVER_TIME * 500), names=[name])
        script.sleep(int(TAKEOVER_TIME * 1000) + 1200)
        script.do("heal")
        script.sleep(1000)

    def stop_beside_a_hung_node(self) -> None:
        """Stop a host, and pause another node until that stop is over."""
        script = self.script
        leaving, successor = self.random.sample(script.hosts, 2)
        hung = self.random.choice([n for n in script.nodes if n not in (leaving, successor)])
        # The requests that the hung node sends to an exited one are lost with their connection.
        requests = (self._request(120) for _ in range(16))
        script.send(successor, [each for each in requests if each.action in _LOCAL_ACTIONS])
        self._wait()
        script.remove("stop", leaving)
        self._wait(8)
        script.do("pause", hung)
        script.sleep(2300)
        script.do("resume", hung)

    def split(self) -> None:
        """Pause a node or partition the cluster, use the keys on each side, and repair it."""
        script = self.script
        hosts = self.random.sample(script.hosts, len(script.hosts))
        is_pause = len(hosts) < 2 or self.random.random() < 0.4
        inside = hosts[:1] if is_pause else hosts[: self.random.randint(1, len(hosts) // 2)]
        if not is_pause and self.random.random() < 0.5:
            inside += script.callers
        outside = [name for name in script.nodes if name not in inside]
        sides = [outside] if is_pause else [inside, outside]
        self._burst(6)
        for key in self.random.sample(range(_ROOMS), 3):
            page = Request(key, "page", int(TAKEOVER_TIME * 1000) + 2000)
            script.send(self.random.choice(outside), [page])
        self._wait()
        script.do("pause" if is_pause else "partition", *inside)
        self._burst(5, names=outside)
        is_long = self.random.random() < 0.75
        script.sleep(int(TAKEOVER_TIME * 1000) + 1 if is_long else self.random.randint(2500, 7000))
        is_busy = self.random.random() < 0.35
        for side in sides:
            casts = [Request(key) for key in self.random.sample(range(_ROOMS), 5)]
            busy = Request(self.random.choice(self._busy), "slow", 6000)
            queued = [busy, replace(busy, action="plain", argument=0)]
            script.send(self.random.choice(side), casts + queued * is_busy)
            self._wait(100)
        script.sleep(1200)
        for side in sides:
            self._burst(4, pace=300, names=side)
        script.do("resume" if is_pause else "heal", *inside[:is_pause])
        script.sleep(7000 if is_busy else 1000)

    def hang_in_move(self) -> None:
        """Pause a node for about the tick time, while another one joins or stops."""
        script = self.script
        hung, other = self.random.sample(script.nodes, 2)
        senders = [name for name in script.nodes if name not in (hung, other)] or [other]
        script.do("pause", hung)
        self._wait()
        if len({*script.hosts} - {hung, other}) > 0 and self.random.random() < 0.6:
            script.remove("stop", other)
        else:
            # A new peer that has already sent a request closes all shards.
            self._join(may_send_early=False)
        script.send(senders[0], [Request(key % _ROOMS, delay=90) for key in range(12)])
        script.sleep(self.random.choice([1500, 2000, 8000]))
        script.do("resume", hung)

    def mayhem(self) -> None:
        """Overlap any faults, but spare one host."""
        script = self.script
        spared = self.random.choice(script.hosts)
        others = [name for name in script.nodes if name != spared]
        repairs: list[tuple[str, ...]] = [("heal",)]
        for name in self.random.choices(others, k=self.random.randint(2, 3)):
            other = self.random.choice([node for node in script.nodes if node != name])
            self._burst(5, pace=self.random.choice([10, 10, 500]))
            self._wait()
            match self.random.choice(["deploy", "restart", "pause", "partition", "cut", "reset"]):
                case "deploy":
                    self._deploy(name)
                case "cut" | "reset" as verb:
                    script.do(verb, *self.random.sample([name, other], 2))
                case verb:
                    script.do(verb, name)
                    repairs += [("resume", name)] * (verb == "pause")
            self._wait(self.random.choice([60, 60, 12000]))
        for repair in self.random.sample(repairs, len(repairs)):
            self._burst(4, pace=self.random.choice([10, 500]))
            script.do(*repair)
            self._wait(self.random.choice([60, 3000]))
        script.sleep(1000)
