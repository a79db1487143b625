"""Workflows: a body that is not deterministic does not compile (E0082), and placement (E0083).

The rule for the keys of nested steps (E0088) uses the same searches.
"""

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from meshc.build.incremental import Build
from meshc.build.module_store import ModuleStore
from meshc.build.pipeline import CompilationFailed, analyse_program
from meshc.diagnostics.diagnostic import Diagnostic
from meshc.discovery import InputFile, Inputs
from meshc.library_table import LIBRARY
from meshc.source import Source
from meshc.tools.ide.workspace import Workspace
from meshc.tools.repl.session import Session
from meshrt.library.determinism import CLASSIFIED, Determinism, determinism_of

# A program gets only those of these definitions that it mentions, which keeps the tests fast.
DEFINITIONS = {
    "Till": "@entity service Till do\n fn init(_key :: String) = 0\n"
    " call Read() :: Int do |n| (n, n) end\n cast Add(k :: Int) do |n| n + k end\nend",
    "Box": "struct Box<T> do\n item :: T\nend deriving()",
    "Counter": "service Counter do\n fn init() = 0\n call Get() :: Int do |n| (n, n) end\nend",
    "Crate": "struct Crate do\n dice :: List<Die>\nend deriving(Display)",
    "Die": "struct Die do\n sides :: Int\nend deriving()",
    "Shape": "interface Shape do\n fn area(self) -> Int\nend",
    "idle": "actor idle() do\n receive do\n  n -> println(n)\n end\nend",
    "apply": "fn apply(f, x) = f(x)",
    "charge": "@step fn charge(cents :: Int) -> Int = cents + roll()",
    "roll": "fn roll() -> Int = Random.int(1..7)",
}
DIE = "Die { sides: 6 }"


def impl(trait: str, method: str, target: str = "Die") -> str:
    return f"impl {trait} for {target} do\n fn {method}\nend\n"


DISPLAY = impl("Display", 'to_string(self) -> String = "${roll()}"')
EQ = impl("Eq", "eq(self, other :: Die) -> Bool = roll() > 3")
ORD = impl("Ord", "lt(self, other :: Die) -> Bool = roll() > 3")
HASH = impl("Hash", "hash(self) -> Int = roll()")
AREA = impl("Shape", "area(self) -> Int = roll()")
ITERATOR = (
    "impl Iterator for Die do\n type Item = Int\n fn next(self) -> Int? = Some(roll())\nend\n"
)
DEFAULT = impl("Default", "default() -> Die = Die { sides: roll() }")
RANDOM = "`Random.int` is random"

# Each case has the statements of a body, further definitions, and the end of the error message.
HIDDEN_EFFECTS = {
    "clock": ("DateTime.utc_now()", "", "`DateTime.utc_now` reads the clock"),
    "monotonic clock": ("Timer.now_ms()", "", "reads the clock"),
    "sleep": ("Timer.sleep(1)", "", "a timer that a restart would lose"),
    "batch": ("Iter.batch([1], 5).count()", "", "`Iter.batch` depends on timing"),
    "salt": ('Crypto.hash_password("a")', "", "is random"),
    "environment": ('Env.get("A", "")', "", "reads the environment"),
    "working directory": ('Path.absolute("a")', "", "reads the environment"),
    "file": ('File.exists("a")', "", "uses the file system"),
    "network": ('Http.build(:get, "http://a")', "", "uses the network"),
    "sql": ('Sqlite.open("a")', "", "uses a database"),
    "metric": ('Metric.add(Metric.counter("a", "", []), [], 1.0)', "", "of the journal"),
    "exit": ("exit(1) + 1", "", "exits the program"),
    "job": ("Job.async(fn -> 1 end)", "", "uses processes"),
    "spawn": ("spawn(idle)", "", "starts a process"),
    "supervisor": ("Shop", "supervisor Shop do\n strategy: one_for_one\nend", "is a process"),
    "spawn_link": ("spawn_link(idle)", "", "uses processes"),
    "remote call": ('Node.call("a", far)', "pub fn far() -> Int = 1", "uses processes"),
    "remote map": ("Node.map([1], fn n -> n end)", "", "uses processes"),
    "send": ('send(Process.whereis("a"), 1)', "", "`send` sends a message"),
    "service": ("Counter.start()", "", "`Counter.start` uses a service"),
    "keys of an entity": ("Till.keys(None, 1)", "", "`Till.keys` reads the store"),
    "python": ("pid()", '@python("os.getpid") fn pid() -> Int', "runs Python code"),
    "imported name": ("utc_now()", "from DateTime import utc_now", "reads the clock"),
    "mutual recursion": ("a(1)", "fn a(n) = b(n)\nfn b(n) = a(n + roll()) + 1", RANDOM),
    "later clause": ("a(1)", "fn a(0) = 0\nfn a(n) = roll()", RANDOM),
    "guard": ("case 1 do\n n when n > roll() -> 1\n _ -> 2\n end", "", RANDOM),
    "pipe": ("(1..7) |> Random.int", "", RANDOM),
    "interpolation": ('"${roll()}"', "", RANDOM),
    "json literal": ("json { a: roll() }", "", RANDOM),
    "closure": ("[1].map(fn n -> n + roll() end)", "", RANDOM),
    "local function": ("fn inner() = roll()\n inner()", "", RANDOM),
    "compensation": ("Workflow.on_failure(fn -> roll() end)", "", RANDOM),
    "attempt": ("Workflow.attempt(roll)", "", RANDOM),
    "library function as a value": ("apply(Random.pick, [1])", "", "`Random.pick` is random"),
    "function in a list": ("for f in [roll] do f() end", "", RANDOM),
    "function in a field": (
        "make().next()",
        "struct Source do\n next :: Fun() -> Int\nend\nfn make() = Source { next: roll }",
        RANDOM,
    ),
    "returned function": ("make()()", "fn make() = fn -> roll() end", RANDOM),
    "lazy iterator": (
        "make().take(1).count()",
        "fn make() = Iter.iterate(1, fn _ -> roll() end)",
        RANDOM,
    ),
    "top-level value": ("seed", "let seed = roll()", RANDOM),
    "second top-level value": ("a + b + c", "let a = 1\nlet b = charge(1)\nlet c = 1", "program"),
    "derived top-level value": ("b", "let (a, _) = (roll(), 1)\nlet b = a + 1", RANDOM),
    "top-level table of functions": ('table.get("a")()', 'let table = %{"a" => roll}', RANDOM),
    "top-level result of a step": ("fee", "let fee = charge(1)", "start of the program"),
    "top-level call of a value": ("b", "let a = [charge]\nlet b = a.head()(1)", "of the program"),
    "top-level callback": ("fees", "let fees = [1].map(charge)", "start of the program"),
    "top-level entity call": ("sum", 'let sum = Till.read("a")', "start of the program"),
    "top-level iterator": ("ids.next()", "let ids = Iter.from(0..9)", "that all runs share"),
    "captured iterator": (
        "next_id()",
        "fn make() do\n let ids = Iter.from(0..9)\n fn -> ids.next() end\nend\n"
        "let next_id = make()",
        "may capture an iterator that all runs share",
    ),
    "Display": (f'"${{{DIE}}}"', DISPLAY, RANDOM),
    "Display of a field": ('"${Crate { dice: [] }}"', DISPLAY, RANDOM),
    "Display in a generic function": (f"text([{DIE}])", DISPLAY + 'fn text(x) = "${x}"', RANDOM),
    "Display in the library": (f"[[{DIE}]].map(String.from)", DISPLAY, RANDOM),
    "Debug": (f"IO.inspect({DIE})", impl("Debug", 'inspect(self) -> String = "${roll()}"'), RANDOM),
    "Eq": (f"Some({DIE}) == None", EQ, RANDOM),
    "Eq in the library": (f"[{DIE}] |> List.dedup()", EQ, RANDOM),
    "Ord": (f"[{DIE}] < []", ORD, RANDOM),
    "Ord of a sort key": (f"[1].sort_by(fn _ -> {DIE} end)", ORD, RANDOM),
    "Hash of a key": (f"%{{{DIE} => 1}}", HASH, RANDOM),
    "Hash in the library": (f"[{DIE}].uniq()", HASH, RANDOM),
    "generic operator": (
        f"twice({DIE})",
        impl("Add", "add(self, other :: Die) -> Die = Die { sides: roll() }")
        + "fn twice(x) = x + x",
        RANDOM,
    ),
    "generic negation": (
        f"minus({DIE})",
        impl("Neg", "neg(self) -> Die = Die { sides: roll() }") + "fn minus(x) = -x",
        RANDOM,
    ),
    "Iterator": (f"for n in {DIE} do n end", ITERATOR, RANDOM),
    "Iterator of an Iterable": (
        "Iter.count(Bag { size: 1 })",
        ITERATOR + "struct Bag do\n size :: Int\nend\nimpl Iterable for Bag do\n type Item = Int\n"
        f" type Iter = Die\n fn iter(self) -> Die = {DIE}\nend",
        RANDOM,
    ),
    "From in ?": (
        "parse()",
        impl("From<String>", "from(text :: String) -> Die = Die { sides: roll() }")
        + 'fn fail() -> Int ! String = Err("")\nfn parse() -> Int ! Die = Ok(fail()?)',
        RANDOM,
    ),
    "generic dispatch": (
        f"size({DIE})",
        AREA + "fn size<T>(x :: T) where T: Shape = x.area()",
        RANDOM,
    ),
    "method of several types": (
        f"size({DIE})",
        "interface Long do\n fn length(self) -> Int\nend\n"
        + impl("Long", "length(self) -> Int = roll()")
        + "fn size(x) = x.length()",
        RANDOM,
    ),
    "default method": (
        f"{DIE}.luck()",
        "interface Lucky do\n fn luck(self) -> Int do roll() end\nend\nimpl Lucky for Die do\nend",
        RANDOM,
    ),
    "dictionary argument": (
        "let die :: Die = make()\n die",
        DEFAULT + "fn make<T>() -> T where T: Default = default()",
        RANDOM,
    ),
    "static method in a default method": (
        f"let (f, _) = (fn x -> x.renew() end, 1)\n f({DIE})",
        "interface Fresh do\n fn make() -> Self\n"
        " fn renew(self) -> Int do\n let _ = Self.make()\n 1\n end\nend\n"
        + impl("Fresh", "make() -> Die = Die { sides: roll() }"),
        RANDOM,
    ),
    "bound of an impl that the runtime calls": (
        f"%{{Box {{ item: {DIE} }} => 1}}",
        AREA + impl("Hash", "hash(self) = self.item.area()", "Box where T: Shape"),
        RANDOM,
    ),
    "method of several types in an impl that the runtime calls": (
        f"%{{Box {{ item: {DIE} }} => 1}}",
        "interface Long do\n fn length(self) -> Int\nend\n"
        + impl("Long", "length(self) -> Int = roll()")
        + impl("Hash", "hash(self) = self.item.length()", "Box"),
        RANDOM,
    ),
    "key in the default of a field": (
        "Bag {}",
        HASH + f"struct Bag do\n dice :: Set<Die> = Set.from_list([{DIE}])\nend",
        RANDOM,
    ),
}

ACCEPTED = {
    "steps as callbacks": ("[1].map(fn n -> charge(n) end).map(charge)", ""),
    "output": ('println("a")\n Log.info("a", json { a: 1 })\n IO.inspect(1)', ""),
    "library": (
        'Crypto.sha256(Json.encode([Math.pi])) <> DateTime.format(Workflow.now(), "%Y")',
        "",
    ),
    "entities": ('Till.add("a", 1)\n Service.attempt(fn -> Till.read("a") end)', ""),
    "helper that has effects elsewhere": (
        "apply(fn n -> n + 1 end, 1)",
        "fn other() = apply(fn n -> n + roll() end, 1)",
    ),
    "top-level constants": (
        "rates",
        "let rates = Iter.from(0..3).map(fn n -> n * 2 end).collect()",
    ),
    "top-level table of steps": (
        "for f in plan do f(1) end",
        "fn with_fee(fee) = fn n -> charge(n + fee) end\nlet plan = [charge, with_fee(1)]",
    ),
    "impls of an unrelated type": (
        'text([1]) <> "${Set.from_list([1]) == Set.new()}"',
        DISPLAY + EQ + HASH + 'fn text(x) = "${x}"',
    ),
    "impls that the body does not use": (
        f'"${{[{DIE}].map(fn die -> charge(die.sides) end).sort()}}"',
        DISPLAY + ORD + AREA,
    ),
    "dispatch to another impl": (
        "size(true)",
        AREA
        + impl("Shape", "area(self) -> Int = charge(1)", "Bool")
        + "fn size<T>(x :: T) where T: Shape = x.area()",
    ),
    "bound of an impl that the runtime calls for another type": (
        "%{Box { item: true } => 1}",
        AREA
        + impl("Shape", "area(self) -> Int = 1", "Bool")
        + impl("Hash", "hash(self) = self.item.area()", "Box where T: Shape"),
    ),
    "default of a built-in type": ("let n :: Int = default()\n n", ""),
    "child runs": (
        'Workflow.await(Workflow.start("a", child), 1)',
        "@workflow fn child() = Workflow.sleep(charge(1))\n"
        'fn main() do\n Workflow.start("b", child)\nend',
    ),
    "stub of a step": (
        "charge(1)",
        "fn main() = Test.stub(charge, fn _ -> Workflow.idempotency_key().length() end)",
    ),
    "functions of a step": (
        "send_once()",
        "fn key() = Workflow.id() <> Workflow.idempotency_key()\n"
        "@step fn send_once() -> String = key()\nfn main() = println(send_once())",
    ),
}

NAP = "fn nap() = Workflow.sleep(1)\n"
MISPLACED = {
    "`main`": NAP + "fn main() = apply(fn _ -> nap() end, 1)",
    "step `wait`": NAP + "@step fn wait() = nap()",
    "`worker`": "actor worker() do\n println(Workflow.id())\nend",
    "`Clock`": NAP + "service Clock do\n fn init() = 0\n cast Tick() do |n|\n nap()\n n\n end\nend",
    "`Boot`": "service Boot do\n fn init() = Workflow.id()\nend",
    "a top-level `let`": "let key = Workflow.idempotency_key()",
    "workflow `flow`": "fn key() = Workflow.idempotency_key()\n@workflow fn flow() = key()",
    "a test": NAP + 'test("naps") do\n nap()\nend',
}


def complete(text: str) -> str:
    for name, definition in DEFINITIONS.items():
        if re.search(rf"\b{name}\b", text):
            text += f"\n{definition}"
    return text + "\n"


def program(body: str, definitions: str) -> str:
    return complete(
        f"{definitions}\nfn run() do\n {body}\nend\n"
        "@workflow fn flow() do\n let _ = run()\n ()\nend"
    )


def inputs_of(files: dict[str, str]) -> Inputs:
    return Inputs(
        "", False, None, [InputFile(p, p, text.encode()) for p, text in sorted(files.items())]
    )


def errors_of(check: Callable[[], object]) -> list[Diagnostic]:
    try:
        check()
    except CompilationFailed as failure:
        return [error for error in failure.diagnostics if error.severity == "error"]
    return []


def errors_in(text: str, path: str = "main.mpl") -> list[Diagnostic]:
    inputs = Inputs(path, True, None, [InputFile(path, path, text.encode())])
    return errors_of(lambda: analyse_program(inputs, needs_main=False))


@pytest.mark.parametrize("name", HIDDEN_EFFECTS)
def test_hidden_effect_does_not_compile(name: str) -> None:
    body, definitions, ending = HIDDEN_EFFECTS[name]
    errors = errors_in(program(body, definitions))
    assert [(error.code, error.message[-len(ending) :]) for error in errors] == [("E0082", ending)]


@pytest.mark.parametrize("name", ACCEPTED)
def test_deterministic_body_compiles(name: str) -> None:
    assert [error.message for error in errors_in(program(*ACCEPTED[name]))] == []


@pytest.mark.parametrize("place", MISPLACED)
def test_misplaced_workflow_function_does_not_compile(place: str) -> None:
    path = "nap.test.mpl" if place == "a test" else "main.mpl"
    errors = errors_in(complete(MISPLACED[place]), path)
    assert [(e.code, e.message.partition(", but ")[2]) for e in errors] == [
        ("E0083", f"{place} calls it")
    ]


def test_error_shows_the_chain_of_calls_and_the_replacement() -> None:
    (error,) = errors_in(program("stamp()", "fn stamp() = DateTime.utc_now()"))
    assert error.notes == ["the chain of calls is flow -> run -> stamp -> DateTime.utc_now"]
    assert [error.label, *(label.text for label in error.labels)] == [
        "this calls `run`",
        "this calls `stamp`",
        "this reads the clock",
    ]
    assert "`Workflow.now()`" in error.helps[0]


PROJECT = {
    "units.mpl": "pub struct Unit do\n id :: Int\nend\n"
    "pub struct Lot do\n id :: Int\nend\n"
    + impl("Display", 'to_string(self) -> String = "${Timer.now_ms()}"', "Lot"),
    "rates.mpl": "pub fn rate() -> Int = 1\n@step pub fn fee() -> Int = Timer.now_ms()\n",
    "prices.mpl": "import Rates\nimport Units\npub struct Price do\n unit :: Units.Unit?\nend\n"
    "pub fn price() -> Int = Rates.rate() + Rates.fee()\npub fn none() = Price { unit: None }\n",
    "orders.mpl": "import Prices\npub struct Order do\n id :: Int\nend\n"
    '@workflow pub fn order() -> String = "${Order { id: Prices.price() }} ${Prices.none()}"\n',
    "main.mpl": 'import Orders\nimport Prices\nfn main() = println("${Prices.price()}")\n',
}
FOREIGN_IMPL = impl("Display", 'to_string(self) -> String = "${Timer.now_ms()}"', "Orders.Order")
# Each edit has a file, the old and the new text, and the file and the code of the error.
EDITS = [
    ("rates.mpl", "= 1", "= Timer.now_ms()", "orders.mpl", "E0082"),
    ("rates.mpl", "@step ", "", "orders.mpl", "E0082"),
    ("units.mpl", "id :: Int", "id :: Lot", "orders.mpl", "E0082"),
    ("main.mpl", "fn main", FOREIGN_IMPL + "fn main", "main.mpl", "E0095"),
    ("rates.mpl", "= 1", "= Workflow.id().length()", "main.mpl", "E0083"),
]


@pytest.mark.slow
def test_edit_in_another_module_is_noticed_by_the_build_cache_and_the_workspace(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    workspace = Workspace(inputs_of(PROJECT))

    def check(path: str, text: str, expected: list[tuple[str, str]]) -> None:
        built = errors_of(Build(inputs_of({**PROJECT, path: text}), ModuleStore()).check)
        workspace.change(path, path, text)
        analyses = workspace.analyses().values()
        edited = [d for analysis in analyses for d in analysis.diagnostics if d.severity == "error"]
        for errors in (built, edited):
            assert [(error.source.path, error.code) for error in errors] == expected

    for path, old, new, failing_path, code in EDITS:
        check(path, PROJECT[path], [])
        check(path, PROJECT[path].replace(old, new, 1), [(failing_path, code)])
        workspace.change(path, path, PROJECT[path])


def test_repl_follows_earlier_inputs() -> None:
    session = Session()

    def enter(text: str) -> None:
        source = Source("<repl>", text)
        session.accept(session.prepare(source, *session.parts(source)))

    enter("let start = Timer.now_ms()")
    enter("fn age() -> Int = start")
    (error,) = errors_of(lambda: enter("@workflow fn flow() -> Int = age()"))
    assert error.code == "E0082"


def test_classification_names_only_existing_functions() -> None:
    assert CLASSIFIED.keys() <= {name.partition("/")[0] for name in LIBRARY}


def test_no_deterministic_function_needs_a_process() -> None:
    names = [name for name, function in LIBRARY.items() if function.process or function.suspends]
    deterministic = [name for name in names if determinism_of(name) is Determinism.DETERMINISTIC]
    assert deterministic == ["Workflow.handle"]


INNER = "fn key() = Workflow.idempotency_key()\n@step pub fn inner(_n :: Int) -> String = key()\n"


@pytest.mark.parametrize(
    ("body", "chain"),
    [
        ("inner(n)", "inner -> key"),
        ('[n].map(inner).join("")', "inner -> key"),
        ("Job.await(Job.async(fn -> inner(n) end)).unwrap()", "inner -> key"),
        ("help(n)\nfn help(n) = if n > 0 do help(n - 1) else inner(n) end", "help -> inner -> key"),
        ("middle(n)\n@step fn middle(n :: Int) -> String = inner(n)", "middle -> inner -> key"),
        ('if n > 0 do outer(n - 1) else Workflow.idempotency_key("a") end', "outer"),
        ("key() <> plain()\n@step fn plain() = Workflow.id()", ""),
        ('[Workflow.start("a", f)].map(fn _ -> "" end)[0]\n@workflow fn f() = inner(1)', ""),
    ],
)
def test_step_must_not_reach_another_step_that_reads_the_key(body: str, chain: str) -> None:
    errors = errors_in(f"{INNER}@step fn outer(n :: Int) -> String = {body}")
    notes = [note for error in errors for note in error.notes if "is outer" in note]
    assert {error.code for error in errors} <= {"E0088"}
    assert notes == [f"the chain of calls is outer -> {chain} -> Workflow.idempotency_key"] * bool(
        chain
    )


def test_step_must_not_reach_another_step_with_a_recorded_transaction() -> None:
    (error,) = errors_in(
        'let pool = Pool.open("sqlite:a.db", 0, 1, 1).unwrap()\n'
        "@step fn inner() -> Int ! String = Workflow.transaction(pool, fn _ -> Ok(1) end)\n"
        "@step fn outer() -> Int ! String = inner()"
    )
    assert "the chain of calls is outer -> inner -> Workflow.transaction" in error.notes


def test_nested_key_is_found_after_an_edit_of_another_module(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    files = {
        "main.mpl": "import Pay\n@step fn outer() = Pay.inner()\nfn main() = ()",
        "pay.mpl": "import Keys\n@step pub fn inner() -> String = Keys.key()",
    }
    read = "Workflow.idempotency_key()"
    workspace = Workspace(inputs_of({**files, "keys.mpl": ""}))
    for body in ('""', read, "Workflow.id()", read):
        files["keys.mpl"] = f"pub fn key() -> String = {body}"
        errors = errors_of(Build(inputs_of(files), ModuleStore()).check)
        assert [error.code for error in errors] == ["E0088"] * (body == read)
        workspace.change("keys.mpl", "keys.mpl", files["keys.mpl"])
        codes = [d.code for analysis in workspace.analyses().values() for d in analysis.diagnostics]
        assert ("E0088" in codes) == (body == read)


@pytest.mark.parametrize(
    ("option", "callee", "is_error"),
    [
        ("rate: 5", "inner", True),
        ("concurrency: 1", "help", True),
        ('on: "cpu"', "inner", True),
        ('on: "gpu"', "inner", False),
        ("retries: 1", "inner", False),
        ("rate: 5", "outer", False),
    ],
)
def test_step_must_not_bypass_the_limit_of_another(
    option: str, callee: str, is_error: bool
) -> None:
    errors = errors_in(
        f"@step({option}) fn inner(n :: Int) -> Int = n\nfn help(n) = inner(n)\n"
        f'@step(on: "gpu", rate: 1) fn outer(n :: Int) -> Int = {callee}(n)'
    )
    assert [error.code for error in errors] == ["E0088"] * is_error
