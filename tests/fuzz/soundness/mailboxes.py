"""Generator of functions that use a mailbox, of `Process.ask`, and of handlers that reply later.

Every received value is bound with an annotation, so the checked build tests its type.

One deliberate mistake is a function that needs another mailbox than the process that calls it. The
generator passes it through data structures, generic functions, messages and services, to test the
flow analysis of E0063. Another is a `Process.ask` with the wrong message or reply for a written
`Pid<Service>`.
"""

from collections.abc import Callable

from tests.fuzz.differential.model import INT, Scope, Type, Variable, of
from tests.fuzz.soundness.processes import ProcessGenerator

_NO_VARIABLES = Scope(loops=2, in_impl=True)
_CONSUMER = "Fun(Fun() -> ()) -> ()"


class MailboxGenerator(ProcessGenerator):
    """A generator that also declares state functions, and requests that have a reply address."""

    def _maybe_wrong(self, type_: Type, probability: float) -> Type:
        return self.similar_type(type_) if self.fault(probability) else type_

    def _constant(self, type_: Type) -> str:
        return self.literal(type_, _NO_VARIABLES, 0)

    def _check(self, value: str, type_: Type) -> str:
        """Return statements that rely on the type of `value`."""
        (variable,) = self.variables([type_])
        return f"let {variable.text} :: {type_} = {value}\n{self.show([variable])}"

    def _receive_once(self, message: Type) -> str:
        name = self.fresh("v")
        return f"receive do\n{name} -> do\n{self._check(name, message)}\nend\nafter 20 -> ()\nend"

    # State functions

    def state_functions_scene(self) -> None:
        """Start a process whose states are functions that call each other."""
        message, state_type = self._message_type(), self.simple_type()
        names = [self.fresh("f") for _ in range(self.rng.randint(1, 3))]
        # The functions refer to each other, so a module boundary must not separate them.
        self.declarations.append(
            "\n".join(self._state_function(name, names, message, state_type) for name in names)
        )
        entry, state, pid = names[0], self._constant(state_type), self.fresh("v")
        if watch := self._watch():
            entry = self.define(["p0"], "\n".join([*watch, f"{entry}(p0)"]))
        entry = self.forward(entry, 1) if self.chance(0.3) else entry
        match self.rng.randrange(6):
            case 0:
                start = f"spawn(fn -> {entry}({state}) end)"
            case 1:
                start = f"Process.spawn_link({entry}, {state})"
            case 2:
                start = f"{self.define(['p0'], f'spawn({entry}, p0)')}({state})"
            case 3:
                actor = self.fresh("a")
                self.declarations.append(f"actor {actor}(p0) do\n{entry}(p0)\nend")
                start = f"spawn grouped({actor}, {state})"
            case 4:
                start = f"({state}) |2> {self.rng.choice(['spawn', 'spawn_link'])}({entry})"
            case _:
                start = f"spawn({entry}, {state})"
        self.lines.append(f"let {pid} = {start}")
        self._send(pid, message)

    def _state_function(self, name: str, states: list[str], message: Type, state_type: Type) -> str:
        (state,) = self.variables([state_type])
        message = self._maybe_wrong(message, 0.25)

        def proceed(variables: list[Variable]) -> str:
            return f"{self.rng.choice(states)}({self._next(state, variables)})"

        arms = self._arms(message, proceed)
        # A function that mentions only part of a message type does not determine all of it.
        pid = f"let {self.fresh('v')} :: {of('Pid', message)} = self()"
        lines = [pid, "receive do", *arms, f"after 100 -> {self.show([state])}", "end"]
        return "\n".join([f"fn {name}({self.annotated([state])}) do", *lines, "end"])

    # Mailbox functions as values

    def mailbox_value_scene(self) -> None:
        """Pass a function that uses a mailbox through other constructs, and call it in a process.

        The process gets a message before the call and reads one after it. A function with another
        message type therefore causes a violation, whether it receives or sends.
        """
        message = self._message_type()
        function = self._mailbox_function(self._maybe_wrong(message, 0.9))
        own = self.fresh("v")
        before = (
            f"let {own} :: {of('Pid', message)} = self()\nsend({own}, {self._constant(message)})"
        )
        after = "\n".join(self._receive_once(message) for _ in range(2))

        def calling(value: str) -> str:
            return "\n".join([before, self._call_indirectly(self._wrap(value)), after])

        if self.chance(0.4):
            self._start_process(calling(function))
        else:
            # The compiler need not follow a function into another process.
            self.is_valid = False
            self._start_process(self._hand_over(self._wrap(function), calling, message))

    def _mailbox_function(self, message: Type) -> str:
        """Return a function value without parameters that relies on the process's message type."""
        value = self._constant(message)
        match self.rng.randrange(7):
            case 0:
                body = f"let v0 :: {message} = {value}\nsend(self(), v0)"
            case 1:
                watched = "spawn(fn -> () end)"
                body = f"let v0 :: {message} = {value}\nProcess.monitor({watched}, v0)\n()"
            case 2:
                body = f"let v0 :: {message} = {value}\nsend({self.define([], 'self()')}(), v0)"
            case 3:
                receive = "receive do\nv0 -> v0\nafter 20 -> p0\nend"
                body = self._check(f"{self.define(['p0'], receive)}({value})", message)
            case _:
                body = self._receive_once(message)
        return f"fn () do\n{body}\nend" if self.chance(0.25) else self.define([], body)

    def _wrap(self, function: str) -> str:
        """Return an expression that evaluates to `function`, or to a function that calls it."""
        for _ in range(self.rng.choice([0, 1, 1, 2])):
            match self.rng.randrange(9):
                case 0:
                    function = f"{self.define(['p0'], 'p0')}({function})"
                case 1:
                    function = f"[{function}][0]"
                case 2:
                    function = f"Some({function}).unwrap()"
                case 3:
                    function = f"{self.define(['p0'], '(fn -> p0() end)')}({function})"
                case 4:
                    function = f"(fn -> ({function})() end)"
                case 5 if function.isidentifier() and function.startswith("g"):
                    function = f"{self.define([], function)}()"
                case 6:
                    name = self.fresh("S")
                    self.declarations.append(f"pub struct {name} do\nx0 :: Fun() -> ()\nend")
                    function = f"({name} {{ x0: {function} }}.x0)"
                case 7:
                    function = f'Map.get(%{{"a" => {function}}}, "a")'
                case _:
                    function = f"(if true do\n{function}\nelse\nfn -> () end\nend)"
        return function

    def _call_indirectly(self, function: str) -> str:
        name = self.fresh("v")
        if self.chance(0.3):
            caller = self._compute("fn (v0) do\nlet _ = v0()\nend", _CONSUMER, in_process=True)
            return f"let {name} = {function}\n{self._call_with(caller, name, in_process=True)}"
        calls = [
            f"{name}()",
            f"{self.define(['p0'], 'p0()')}({name})",
            f"List.map([{name}], fn v0 -> v0() end)",
            f"for v0 in [{name}] do\nv0()\nend",
            f"Service.attempt({name})",
        ]
        return f"let {name} = {function}\nlet _ = {self.rng.choice(calls)}"

    def _compute(self, function: str, type_: str, *, in_process: bool = False) -> str:
        """Return an expression that evaluates to `function`, which has the written type `type_`.

        Unless `in_process` is true, the value may come from another process.
        """
        for _ in range(self.rng.choice([1, 1, 2, 3])):
            name = self.fresh("v")
            match self.rng.randrange(9 if in_process else 12):
                case 0:
                    function = f"{self.define(['p0'], 'p0')}({function})"
                case 1:
                    function = f"[{function}][0]"
                case 2:
                    function = f'Map.get(%{{"a" => {function}}}, "a")'
                case 3:
                    struct = self.fresh("S")
                    self.declarations.append(f"pub struct {struct} do\nx0 :: {type_}\nend")
                    function = f"({struct} {{ x0: {function} }}.x0)"
                case 4:
                    function = f"{self.define([], function)}()"
                case 5:
                    function = f"(case (1, {function}) do\n(_, {name}) -> {name}\nend)"
                case 6:
                    function = f"{self.define(['p0'], '(fn -> p0 end)')}({function})()"
                case 7:
                    function = f"{self.define(['p0'], f'p0({function})')}(fn v0 -> v0 end)"
                case 8:
                    function = f"(if true do\n{function}\nelse\n{function}\nend)"
                case 9:
                    function = f"Job.await(Job.async(fn -> {function} end)).unwrap()"
                case 10:
                    giver = self.define([], f"receive do\n{name} -> send({name}, {function})\nend")
                    function = f"Process.ask(spawn({giver}), fn v0 -> v0 end)"
                case _:
                    service = self.fresh("K")
                    handler = f"call Get() do |{name}|\n({name}, {function})\nend"
                    self.declarations.append(f"service {service} do\n{handler}\nend")
                    function = f"{service}.get({service}.start())"
        return function

    def _call_with(self, function: str, argument: str, *, in_process: bool = False) -> str:
        """Return statements that call the value `function` with the variable `argument`."""
        name = self.fresh("v")
        calls: list[Callable[[], str]] = [
            lambda: f"{name}({argument})",
            lambda: f"{self.define(['p0', 'p1'], 'p0(p1)')}({name}, {argument})",
            lambda: f"{self.define(['p0'], '(fn v0 -> p0(v0) end)')}({name})({argument})",
            lambda: f"{self.define(['p0', 'p1'], 'p0(p1)')}(fn v0 -> v0({argument}) end, {name})",
            lambda: f"List.map([{argument}], {name})",
            lambda: f"List.map([{name}], fn v0 -> v0({argument}) end)",
            lambda: f"for v0 in [{name}] do\nv0({argument})\nend",
        ]
        if not in_process:
            calls += [
                lambda: f"spawn({name}, {argument})",
                lambda: f"spawn({self.define(['p0', 'p1'], 'p0(p1)')}, {name}, {argument})",
                lambda: f"Job.await(Job.async(fn -> {name}({argument}) end))",
            ]
        return f"let {name} = {function}\nlet _ = {self.rng.choice(calls)()}"

    def computed_spawn_scene(self) -> None:
        """Start a process with a computed function, and send it messages."""
        message, pid = self._message_type(), self.fresh("v")
        function = self.define([], self._receive_once(message))
        function = self._compute(function, "Fun() -> ()", in_process=True)
        match self.rng.randrange(5):
            case 0:
                start = f"Process.spawn_link({function})"
            case 1:
                start = f"{self.define(['p0 :: Fun() -> ()'], 'spawn(p0)')}({function})"
            case 2:
                start = f"{self.define(['p0'], 'spawn(fn -> p0() end)')}({function})"
            case 3:
                start = f"spawn({self.define(['p0'], 'p0()')}, {function})"
            case _:
                start = f"spawn({function})"
        # The starter takes the message type of the function, so it cannot be `main`.
        value = self._constant(self._maybe_wrong(message, 0.7))
        self._start_process(f"let {pid} = {start}\nsend({pid}, {value})")

    def _start_process(self, body: str) -> None:
        """Add statements to `main` that run `body` in a new process."""
        match self.rng.randrange(5):
            case 0:
                self.lines.append(f"spawn(fn () do\n{body}\nend)")
            case 1:
                actor = self.fresh("a")
                self.declarations.append(f"actor {actor}() do\n{body}\nend")
                self.lines.append(f"spawn({actor})")
            case 2:
                self.lines.append(f"let _ = Job.await(Job.async({self.define([], body)}))")
            case _:
                self.lines.append(f"spawn({self.define([], body)})")

    def _hand_over(self, function: str, calling: Callable[[str], str], message: Type) -> str:
        """Return statements that pass `function` to a process with the body `calling(function)`."""
        name, pid = self.fresh("v"), self.fresh("v")
        lines = [f"let {name} = {function}"]
        match self.rng.randrange(16):
            case 0:
                lines.append(f"spawn({self.define(['p0'], calling('p0'))}, {name})")
            case 1:
                lines.append(f"spawn(fn () do\n{calling(name)}\nend)")
            case 2:
                lines.append(f"let _ = Job.await(Job.async(fn () do\n{calling(name)}\nend))")
            case 3:
                start = self.define(["p0"], f"spawn(fn () do\n{calling('p0')}\nend)")
                lines.append(f"{start}({name})")
            case 4:
                # The function is the result of a job.
                result = f"Job.await(Job.async(fn -> {function} end)).unwrap()"
                lines = [calling(result)]
            case 5:
                # The function is the state of a service.
                service = self.fresh("K")
                members = "fn init(p0) = p0\ncall Get() do |v0|\n(v0, v0)\nend"
                self.declarations.append(f"service {service} do\n{members}\nend")
                user = self.define(["p0"], calling(f"{service}.get(p0)"))
                lines.append(f"spawn({user}, {service}.start({name}))")
            case 6:
                # The function is the reply to a request.
                holder = self.define(["p0"], "receive do\nv0 -> send(v0, p0)\nafter 100 -> ()\nend")
                user = self.define(["p0"], calling("Process.ask(p0, fn v0 -> v0 end)"))
                lines += [f"let {pid} = spawn({holder}, {name})", f"spawn({user}, {pid})"]
            case 7:
                # A process with a generic mailbox passes the function on.
                user = self.define(["p0"], calling("p0"))
                receive = f"receive do\nv0 -> spawn({user}, v0)\nend"
                lines.append(f"send(spawn({self.define([], receive)}), {name})")
            case 8:
                # A method starts the process, and the receiver's type is a type parameter.
                trait, method = self.fresh("I"), self.fresh("m")
                user, head = (
                    self.define(["p0"], calling("p0")),
                    f"fn {method}(self, p0 :: Fun() -> ())",
                )
                self.declarations.append(f"pub interface {trait} do\n{head} -> ()\nend")
                body = f"{head} do\nspawn({user}, p0)\n()\nend"
                self.declarations.append(f"impl {trait} for Int do\n{body}\nend")
                lines.append(f"{self.define(['p0', 'p1'], f'p0.{method}(p1)')}(1, {name})")
            case 9:
                # A function value starts the process.
                user = self.define(["p0"], calling("p0"))
                start = self.define(["p0"], f"spawn({user}, p0)")
                lines.append(f"{self.define(['p0', 'p1'], 'p0(p1)')}({start}, {name})")
            case 10 | 11 | 12 | 13 | 14:
                # A computed function starts the process.
                start = f"spawn({self.define(['p0'], calling('p0'))}, v0)\n()"
                starter = f"fn (v0) do\n{start}\nend"
                starter = self.define(["v0"], start) if self.chance(0.3) else starter
                lines.append(self._call_with(self._compute(starter, _CONSUMER), name))
            case _:
                # A handler calls the function, in a service that receives messages.
                service = self.fresh("K")
                members = [
                    *("fn init() = 0", "cast Run(p0) do |v0|", "let _ = p0()", "v0", "end"),
                    *(
                        "receive do |v0|",
                        "p0 -> do",
                        self._check("p0", message),
                        "v0",
                        "end",
                        "end",
                    ),
                ]
                self.declarations.append("\n".join([f"service {service} do", *members, "end"]))
                lines += [f"let {pid} = {service}.start()", f"{service}.run({pid}, {name})"]
                lines.append(f"send({pid}, {self._constant(message)})")
        return "\n".join(lines)

    # Replies

    def _reply(self, address: str, number: str, type_: Type) -> str:
        """Return statements that answer the request `number`, possibly late or twice."""
        value = f"({number}, {self._constant(self._maybe_wrong(type_, 0.3))})"
        send = f"send({address}, {value})"
        return self.rng.choice(
            [
                send,
                f"{send}\n{send}",
                f"Timer.send_after({address}, 30, {value})\n()",
                f"spawn(fn -> {send} end)\n()",
                f"{self.define(['p0', 'p1'], 'send(p0, p1)')}({address}, {value})",
            ]
        )

    def _request(self, call: str, number: int, type_: Type) -> None:
        """Add a request to `main`. `call` lacks the closing parenthesis, for the options."""
        timeout = self.rng.choice(["", "", ", timeout: 10", ", timeout: :infinity"])
        echo, value = self.fresh("v"), self.fresh("v")
        arm = [self.verify("own reply", f"{echo} == {number}")]
        arm.append(self._check(value, self._maybe_wrong(type_, 0.3)))
        self.lines += [
            f"case Service.attempt(fn -> {call}{timeout}) end) do",
            *(f"Ok(({echo}, {value})) -> do", *arm, "end", 'Err(v0) -> println("${v0}")', "end"),
        ]

    def ask_scene(self) -> None:
        """Ask a process for replies of two types, of which some arrive after their timeout."""
        replies = {self.fresh("V"): self.simple_type() for _ in range(2)}
        requests, server, pid = self.fresh("S"), self.fresh("f"), self.fresh("v")
        variants = [f"{v}(Int, {of('Pid', of('Tuple', INT, t))})" for v, t in replies.items()]
        self.declarations.append("\n".join([f"pub type {requests} do", *variants, "end"]))
        arms = [
            f"{variant}(p0, p1) -> do\n{self._reply('p1', 'p0', type_)}\n{server}()\nend"
            for variant, type_ in replies.items()
        ]
        head = f"{self.rng.choice(['fn', 'fn', 'actor'])} {server}() do"
        self.declarations.append(
            "\n".join([head, "receive do", *arms, "after 100 -> ()\nend\nend"])
        )
        self.lines.append(f"let {pid} = spawn({server})")
        for number in range(self.rng.randint(2, 4)):
            variant, type_ = self.rng.choice([*replies.items()])
            request = f"fn v0 -> {variant}({number}, v0) end"
            if self.chance(0.3):
                request = self.define(["p0"], f"{variant}({number}, p0)")
            self._request(f"Process.ask({pid}, {request}", number, type_)

    def service_ask_scene(self) -> None:
        """Ask a service through a pid whose type is written as `Pid<Service>`."""
        service, message, reply = self.fresh("K"), self.simple_type(), self.simple_type()
        arm = [self._check("p0", message), f"send(p2, (p1 + 0, {self._constant(reply)}))", "v0"]
        members = ["receive do |v0|", "(p0, p1, p2) -> do", *arm, "end", "end"]
        self.declarations.append("\n".join([f"service {service} do", *members, "end"]))
        for number in range(self.rng.randint(1, 2)):
            sent = self._maybe_wrong(message, 0.4)
            ask = "Process.ask(p0, fn v0 -> (p1, p2, v0) end, timeout: 50)"
            if self.chance(0.3):
                ask = f"{self.define(['p0', 'p1', 'p2'], ask)}(p0, p1, p2)"
            asked = of("Tuple", INT, self._maybe_wrong(reply, 0.4))
            client = self.fresh("g")
            params = f"p0 :: Pid<{service}>, p1 :: {sent}, p2 :: Int"
            self.declarations.append(f"fn {client}({params}) -> {asked} do\n{ask}\nend")
            call = f"{client}({service}.start(), {self._constant(sent)}, {number})"
            self.lines.append(f"let _ = Service.attempt(fn -> {call} end)")

    def later_reply_scene(self) -> None:
        """Call handlers that reply by themselves, or keep the address until a timer fires."""
        service, pid = self.fresh("K"), self.fresh("v")
        now, later = self.simple_type(), self.simple_type()

        def head(name: str, type_: Type) -> str:
            result = f" :: {of('Tuple', INT, type_)}" * self.chance(0.6)
            return f"call {name}(p0 :: Int){result} do |v0, p1|"

        kept = self.fresh("v")
        lines = [
            *(f"service {service} do", "fn init() = []"),
            *(head("Now", now), self._reply("p1", "p0", now), "v0", "end"),
            *(head("Later", later), "Timer.send_after(self(), 20, :ok)", "(p0, p1) :: v0", "end"),
            *("receive do |v0|", ":ok -> do", f"for {kept} in v0 do", f"let (p0, p1) = {kept}"),
            *(self._reply("p1", "p0", later), "end", "[]", "end", "end", "end"),
        ]
        self.declarations.append("\n".join(lines))
        self.lines.append(f"let {pid} = {service}.start()")
        for number in range(self.rng.randint(2, 4)):
            client, type_ = self.rng.choice([("now", now), ("later", later)])
            self._request(f"{service}.{client}({pid}, {number}", number, type_)
