"""Generator of actors and services that exchange messages, and monitor or link to each other."""

from collections.abc import Callable

from tests.fuzz.differential.model import INT, Scope, Type, Variable, of
from tests.fuzz.soundness.generics import GenericsGenerator

_SYSTEM_PATTERNS = ["(:down, _, _, reason)", "(:exit, _, reason)"]


class ProcessGenerator(GenericsGenerator):
    """A generator that also declares actors and services."""

    def _message_type(self) -> Type:
        return self.declared_type() if self.chance(0.4) else self.simple_type()

    def _watch(self) -> list[str]:
        """Return statements after which a system message arrives, or none."""
        if self.chance(0.35):
            return []
        name, pid = self.fresh("a"), self.fresh("v")
        body = [f"Timer.sleep({self.rng.choice([0, 5, 30])})"] * self.chance(0.6)
        body.append('panic("crash")' if self.chance(0.25) else "()")
        self.declarations.append("\n".join([f"actor {name}() do", *body, "end"]))
        if self.chance(0.6):
            lines = [f"let {pid} = spawn({name})", f"Process.monitor({pid})"]
        elif self.chance(0.5):
            lines = ["Process.trap_exit(true)", f"let {pid} = spawn({name})", f"link({pid})"]
        else:
            lines = ["Process.trap_exit(true)", f"let {pid} = spawn_link({name})"]
        return lines + [f'Process.exit({pid}, "kill")'] * self.chance(0.15)

    def _arms(self, message: Type, proceed: Callable[[list[Variable]], str]) -> list[str]:
        """Return the arms of a `receive`. Each ends with the code that `proceed` generates."""
        arms = []
        if self.chance(0.5):
            (variable,) = self.variables([message])
            # The annotation makes the mailbox typed, whatever the other statements do.
            typed = f"let {variable.text} :: {message} = {variable.text}"
            arms.append((variable.text, [typed, self.use(variable), proceed([variable])]))
        else:
            for pattern, variables in self.patterns(message):
                lines = [f"let {v.text} :: {v.type} = {v.text}" for v in variables]
                arms.append((pattern, [*lines, self.show(variables), proceed(variables)]))
        if self.chance(0.3):
            report = 'println("${reason == "normal"}")'
            arms.insert(0, (self.rng.choice(_SYSTEM_PATTERNS), [report, proceed([])]))
        if self.chance(0.15):
            arms.append(("_", [proceed([])]))
        return ["\n".join([f"{pattern} -> do", *lines, "end"]) for pattern, lines in arms]

    def _next(self, state: Variable, variables: list[Variable]) -> str:
        scope = self.bind(Scope(loops=2, in_impl=True), [state, *variables])
        return self.update(state.text, state.type, scope, 0) if self.chance(0.5) else state.text

    def _send(self, pid: str, message: Type) -> None:
        """Add statements to `main` that send messages to a process."""
        if self.chance(0.2):
            pid = self.let(of("Pid", message), pid, annotated=self.chance(0.5))
            # Other expressions have no use for a pid.
            self.scope = Scope(self.scope.variables[:-1], loops=1)
        for _ in range(self.rng.randint(1, 3)):
            type_ = self.similar_type(message) if self.fault(0.4) else message
            value = self.leaf(type_, self.scope)
            match self.rng.randrange(6):
                case 0:
                    self.lines.append(f"Timer.send_after({pid}, 10, {value})")
                case 1:
                    self.lines.append(
                        f"{self.define(['p0', 'p1'], 'send(p0, p1)')}({pid}, {value})"
                    )
                case 2:
                    self.lines.append(f"{pid} |> send({value})")
                case 3:
                    self.lines.append(f"let _ :: Int = ({value}) |2> send({pid})")
                case _:
                    self.lines.append(f"send({pid}, {value})")

    def actor_scene(self) -> None:
        """Start an actor or a closure that receives messages until it times out."""
        message, name = self._message_type(), self.fresh("a")
        is_generic = self.chance(0.3)
        (state,) = self.variables([of("List", message) if is_generic else self.simple_type()])
        is_closure = not is_generic and self.chance(0.15)

        def proceed(variables: list[Variable]) -> str:
            if is_closure:
                return "()"
            call = f"{name}({self._next(state, variables)})"
            if self.fault(0.1):
                (result,) = self.variables([INT])
                return f"let {result.text} :: Int = {call}\n{self.show([result])}"
            return call

        if is_generic:
            arms = [f"item -> {name}(item :: {state.text})"]
            watch, last = [], f'println("${{List.length({state.text})}}")'
        else:
            watch, arms, last = self._watch(), self._arms(message, proceed), self.show([state])
        receive = "\n".join(["receive do", *arms, f"after 100 -> {last}", "end"])
        start = "[]" if is_generic else self.literal(state.type, self.scope, 0)
        pid, param = self.fresh("v"), state.text if is_generic else self.annotated([state])
        if is_closure:
            target = "\n".join([f"fn ({param}) do", *watch, receive, "end"])
        else:
            self.declarations.append(f"actor {name}({param}) do\n{receive}\nend")
            target = name
            if watch:
                target = self.fresh("a")
                lines = [f"actor {target}({param}) do", *watch, f"{name}({state.text})", "end"]
                self.declarations.append("\n".join(lines))
        self.lines.append(f"let {pid} = spawn({target}, {start})")
        self._send(pid, message)

    def service_scene(self) -> None:
        """Start a service with a `receive` member, and send it requests and messages."""
        message, name, pid = self._message_type(), self.fresh("K"), self.fresh("v")
        state, param = self.variables([self.simple_type(), self.simple_type()])
        watch = self._watch()
        arms = self._arms(message, lambda variables: self._next(state, variables))
        reply = f"({self._next(state, [param])}, {state.text})"
        lines = [
            *(f"service {name} do", f"fn init({self.annotated([state])}) do", *watch, state.text),
            *("end", f"call Ask({self.annotated([param])}) :: {state.type} do |{state.text}|"),
            *(reply, "end", f"receive do |{state.text}|", *arms, "end", "end"),
        ]
        self.declarations.append("\n".join(lines))
        self.lines.append(f"let {pid} = {name}.start({self.leaf(state.type, self.scope)})")
        self._send(pid, message)
        self.lines.append("Timer.sleep(50)")
        answer = self.let(state.type, f"{name}.ask({pid}, {self.leaf(param.type, self.scope)})")
        self.lines.append(self.show([Variable(answer, state.type)]))

    def _generic_service(self, *, is_declared: bool, receives: bool) -> str:
        """Declare a service that keeps a list of values of any one type, and return its name."""
        name = self.fresh("K")
        generics, item, state = ("<T>", " :: T", " -> List<T>") if is_declared else ("", "", "")
        lines = [
            f"service {name}{generics} do",
            f"fn init(){state} = []",
            f"cast Add(item{item}) do |items| List.append(items, item) end",
            "call All() do |items| (items, items) end",
            *["receive do |items|\nitem -> List.append(items, item)\nend"] * receives,
            "end",
        ]
        self.declarations.append("\n".join(lines))
        return name

    def _pass_pid(self, pid: str, annotations: list[str]) -> str:
        """Pass a pid through a construct that must keep its instance, and return the result."""
        value, annotation = pid, ""
        match self.rng.randrange(6):
            case 0:
                value = f"{self.define(['p0'], 'p0')}({pid})"
            case 1:
                value = f"[{pid}, {pid}][1]"
            case 2:
                value = f"{self.define(['p0'], '(fn -> p0 end)')}({pid})()"
            case 3 | 4 if annotations:
                annotation = f" :: {self.rng.choice(annotations)}"
        passed = self.fresh("v")
        self.lines.append(f"let {passed}{annotation} = {value}")
        return passed

    def generic_service_scene(self) -> None:
        """Start a generic service several times, and use each instance at its own type."""
        is_declared, receives = self.chance(0.5), self.chance(0.4)
        name = self._generic_service(is_declared=is_declared, receives=receives)
        for at in range(self.rng.randint(2, 3)):
            item, pid = self.simple_type(), self.fresh("v")
            start = f"{name}.start()"
            start = f"{self.define([], start)}()" if self.chance(0.3) else start
            self.lines.append(f"let {pid} = {start}")
            # Only one instance of a service without type parameters can lose its type arguments.
            annotations = ["Pid", f"Pid<{name}>"] * (at == 0 or self.fault(0.2))
            if is_declared:
                annotations = [f"Pid<{name}>", f"Pid<{name}<{item}>>"]
            for _ in range(self.rng.randint(1, 3)):
                type_ = self.similar_type(item) if self.fault(0.3) else item
                value = self.let(type_, self.leaf(type_, self.scope))
                add = f"{name}.add"
                add = self.define(["p0", "p1"], f"{add}(p0, p1)") if self.chance(0.3) else add
                if receives and self.chance(0.4):
                    self.lines.append(f"send({pid}, {value})")
                else:
                    self.lines.append(f"{add}({self._pass_pid(pid, annotations)}, {value})")
            items = self.let(of("List", item), f"{name}.all({self._pass_pid(pid, annotations)})")
            self.lines.append(self.use(Variable(items, of("List", item))))
