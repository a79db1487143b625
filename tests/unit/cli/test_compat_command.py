"""`meshc compat`, which classifies the differences between two builds."""

from itertools import permutations
from pathlib import Path

import pytest

from meshc.cli import main
from meshrt.cluster.terms.stored import UnreadableState, decode_state, encode_state
from meshrt.durable.schema.comparison import differences
from tests.support.project_files import write_files
from tests.unit.cli.commands import meshc
from tests.unit.durable.entities import two_builds
from tests.unit.durable.entities.two_builds import build as build
from tests.unit.durable.schema.programs import compare, contract, edited, field

CART = """\
struct Item do
  name :: String
  note :: String = ""
end

type Status do
  Open
  Paid(Int)
end

struct Contents do
  items :: List<Item>
  status :: Status
  visits :: Int = 0
end

struct Receipt do
  cents :: Int
end

@entity service Cart do
  fn init(_key :: String) = Contents { items: [], status: Open }

  call Pay(_cents :: Int) :: Receipt? do |cart|
    (cart, None)
  end

  cast Touch() do |cart|
    cart
  end
end
"""
TOUCH = "  cast Touch() do |cart|\n    cart\n  end\n"
INIT = "Contents { items: [], status: Open }\n"
UPGRADE = "\n  fn upgrade(old :: Contents) = old.visits\n"
COUNTER = "@entity service Counter do\n  fn init() = 0\nend\n"

REMOTE = """\
struct Order do
  count :: Int
end

fn price(order :: Order) = order.count

fn local(n :: Int) = n

actor worker(_limit :: Int) do
  receive do
    n -> println("${n + 1}")
  end
end

service Till do
  call Open(_key :: Int) :: Bool do |state|
    (state, true)
  end
end

fn ask(order) = Node.call("a@b", price, order)

fn start(limit) = Node.spawn("a@b", worker, limit)
"""

CLOSURES = """\
struct Order do
  count :: Int
end

fn double(n :: Int) = n * 2

fn triple(n :: Int) = n * 3

fn ask(order :: Order) = Node.call("a@b", fn -> double(order.count) end)

fn apply() = Node.call("a@b", fn f -> f(1) end, triple)

fn start() do
  let report = fn -> println("started") end
  Node.spawn("a@b", report)
end

fn all(sizes :: List<Int>) = sizes |> Node.map(fn size -> size + 1 end)

fn local() = fn n -> n - 1 end
"""

ADDRESSES = """\
struct Price do
  cents :: Int
end

fn desk() -> Name<Int> = Name.of("desk")

fn prices(shop :: String) -> Group<Price> = Group.of("prices/${shop}")
"""


ENTITY_CHANGES = {
    "safe: entity Main.Counter was added": ("struct Item", COUNTER + "struct Item"),
    "safe: field Main.Receipt.tip was added with a default": field("Receipt", "tip :: Int = 0"),
    "safe: field Main.Receipt.tax was added with a default": field("Receipt", "tax :: Int?"),
    "safe: field Main.Contents.tip was added with a default": field("Contents", "tip :: Int = 0"),
    "safe: field Main.Contents.visits was removed, and had a default": ("visits :: Int = 0", ""),
    "staged: handler Poke of entity Main.Cart was added": (
        *(TOUCH, TOUCH + TOUCH.replace("Touch", "Poke")),
    ),
    "staged: variant Main.Status.Lost was added": ("  Open\n", "  Lost\n  Open\n"),
    "safe: field Main.Item.tip was added with a default": field("Item", "tip :: Int = 0"),
    "staged: state of entity Main.Cart changed from Main.Contents to Int, with an upgrade": (
        *(INIT, "0\n" + UPGRADE),
    ),
    "breaking: state of entity Main.Cart changed from Main.Contents to Int, without an upgrade": (
        *(INIT, "0\n"),
    ),
    "breaking: field Main.Item.name changed from String to Int": ("name :: String", "name :: Int"),
    "breaking: field Main.Item.note changed from String to Int": ('String = ""', "Int = 0"),
    "breaking: field Main.Item.name appears to be renamed to title": ("name ::", "title ::"),
    "breaking: field Main.Contents.visits appears to be renamed to views": (
        *("visits ::", "views ::"),
    ),
    "breaking: field Main.Receipt.tip was added without a default": field("Receipt", "tip :: Int"),
    "breaking: field Main.Item.name was removed, and had no default": ("name :: String", ""),
    "safe: field Main.Item.note was removed, and had a default": ('note :: String = ""', ""),
    "breaking: field Main.Item.name gained a default": ("name :: String", 'name :: String = ""'),
    "breaking: field Main.Item.note lost its default": (' = ""', ""),
    "breaking: variant Main.Status.Paid was removed": ("  Paid(Int)\n", ""),
    "breaking: variant Main.Status.Paid changed from (Int) to (Float)": ("(Int)", "(Float)"),
    "breaking: type Main.Receipt became a sum type": (
        *("struct Receipt do\n  cents :: Int", "type Receipt do\n  Cents(Int)"),
    ),
    "breaking: handler Touch of entity Main.Cart changed from () to (Int)": (
        *("Touch()", "Touch(_times :: Int)"),
    ),
    "breaking: handler Touch of entity Main.Cart changed from () to () -> ()": (
        *(TOUCH, "  call Touch() do |cart|\n    (cart, ())\n  end\n"),
    ),
    "breaking: handler Touch of entity Main.Cart was removed": (TOUCH, ""),
    "breaking: key of entity Main.Cart changed from String to Int": ("y :: String", "y :: Int"),
    "breaking: key of entity Main.Cart changed from String to none": ("_key :: String", ""),
}

REMOTE_CHANGES = {
    "breaking: function price/1 changed from (Main.Order) -> Int to (Main.Order) -> Bool": (
        *("order.count", "order.count > 0"),
    ),
    "breaking: function price/1 was removed": ('Node.call("a@b", price, order)', "price(order)"),
    "breaking: field Main.Order.tip was added without a default": field("Order", "tip :: Int"),
    "breaking: actor worker/1 changed from (Int) -> Pid<Int> to (Int) -> Pid<Float>": (
        *("n + 1", "n + 1.0"),
    ),
    "breaking: handler Open of service Main.Till changed from (Int) -> Bool to () -> Bool": (
        *("_key :: Int", ""),
    ),
    "staged: function local/1 was added": ("fn local", "pub fn local"),
    "staged: function report/0 was added": ("fn local", "@cluster pub fn report() = 1\nfn local"),
}

CLOSURE_CHANGES = {
    "breaking: a closure in Main.ask changed": ("double(order", "triple(order"),
    "breaking: a closure in Main.start changed": ("started", "ready"),
    "breaking: a closure in Main.all changed": ("size + 1", "size + 2"),
    "breaking: a closure in Main.all was removed": ("Node.map", "List.map"),
    "staged: a closure in Main.local was added": (
        "fn n -> n - 1 end",
        'Node.spawn("", fn -> 1 end)',
    ),
    "safe: field Main.Order.tip was added with a default": field("Order", "tip :: Int = 0"),
    "breaking: function triple/1 was removed": ("end, triple)", "end, Math.abs)"),
}

ADDRESS_CHANGES = {
    'breaking: name "desk" changed from Int to String': ("Name<Int>", "Name<String>"),
    'breaking: group "prices/*" changed from Main.Price to Int': ("Group<Price>", "Group<Int>"),
    "breaking: field Main.Price.cents changed from Int to Float": (":: Int", ":: Float"),
    'safe: name "till" of type Int was added': (
        *("fn desk", 'fn till() -> Name<Int> = Name.of("till")\nfn desk'),
    ),
}


@pytest.mark.parametrize(
    ("program", "expected", "edits"),
    [
        pytest.param(program, expected, edits, id=expected)
        for program, changes in [
            (CART, ENTITY_CHANGES),
            (REMOTE, REMOTE_CHANGES),
            (CLOSURES, CLOSURE_CHANGES),
            (ADDRESSES, ADDRESS_CHANGES),
        ]
        for expected, edits in changes.items()
    ],
)
def test_change_gets_its_class(program: str, expected: str, edits: tuple[str, ...]) -> None:
    assert compare(program, edited(program, *edits)) == [expected]


@pytest.mark.parametrize(
    "name", ["OUTER_FIELDS", "INNER_FIELD", "RETYPED", "NEW_VARIANT", "REQUIRED_FIELD"]
)
def test_class_agrees_with_the_decoder_of_stored_states(name: str, build: two_builds.Build) -> None:
    def can_read(writer: str, reader: str) -> bool:
        data = encode_state(build(writer))
        build(reader)
        try:
            decode_state(data)
        except UnreadableState:
            return False
        return True

    entity = "\n@entity service Shop do\n  fn init() = value()\nend\n"
    for old, new in permutations([two_builds.OLD, getattr(two_builds, name)]):
        expected = "safe" if can_read(new, old) else "staged"
        changes = compare(old + entity, new + entity)
        # The decoder cannot notice that the new variant is also the new default.
        classes = [line.partition(":")[0] for line in changes if "default of" not in line]
        assert classes == [expected if can_read(old, new) else "breaking"]


def test_changes_that_other_nodes_cannot_see_are_not_reported() -> None:
    fields = "  items :: List<Item>\n", "  status :: Status\n"
    assert compare(CART, edited(CART, "".join(fields), "".join(reversed(fields)))) == []
    assert compare(CART, edited(CART, "_cents", "_amount")) == []
    assert compare(REMOTE, edited(REMOTE, "local(n :: Int)", "local(n :: Float)")) == []
    assert compare(ADDRESSES, edited(ADDRESSES, "shop", "town")) == []
    unused = "struct Unused do\n  n :: Int\nend\n"
    assert compare(CART + unused, CART + unused.replace("Int", "Float")) == []


@pytest.mark.parametrize(
    "edits",
    [
        ("fn ask(order :: Order) = ", "# A comment.\nfn query(order :: Order) =   "),
        ("n * 2", "n + n"),
        ("n - 1", "n - 2"),
        ("fn size -> size + 1 end)", "next())\nfn next() = fn size -> size + 1 end"),
    ],
    ids=["moved", "edited callee", "edited but not sent", "moved out of the call"],
)
def test_closure_that_both_builds_have_is_not_reported(edits: tuple[str, str]) -> None:
    assert compare(CLOSURES, edited(CLOSURES, *edits)) == []


def test_edited_closure_is_reported_at_its_new_position() -> None:
    new = "\n" + edited(CLOSURES, "size + 1", "size + 2")
    (change,) = differences(contract(CLOSURES), contract(new))
    assert change.place == ("main.mpl", 19, 48)


def test_renamed_entity_is_breaking_unless_it_keeps_its_stored_name() -> None:
    assert compare(CART, edited(CART, "service Cart", "service Basket")) == [
        "breaking: entity Main.Cart appears to be renamed to Main.Basket"
    ]
    assert compare(CART, edited(CART, " service Cart", '("Main.Cart") service Basket')) == []


def test_old_state_type_must_stay_readable_while_it_has_an_upgrade() -> None:
    upgraded = edited(CART, INIT, "0\n" + UPGRADE)
    assert compare(upgraded, upgraded) == []
    assert compare(upgraded, edited(upgraded, "name :: String", "name :: Int")) == [
        "breaking: field Main.Item.name changed from String to Int"
    ]
    without = edited(upgraded, UPGRADE, "")
    assert compare(upgraded, without) == [
        "breaking: upgrade of entity Main.Cart from Main.Contents was removed"
    ]
    assert compare(without, upgraded) == [
        "safe: upgrade of entity Main.Cart from Main.Contents was added"
    ]


@pytest.mark.parametrize(
    ("type_", "is_key"),
    [
        ("Set<Price>", True),
        ("Map<(Int, List<Price>), Int>", True),
        ("Index<Price, Int>", True),
        ("(Index<Int, Int>, Index<Price, Int>, Index<Int, Int>)", True),
        ("Map<Int, Price>", False),
        ("Index<Int, Price>", False),
    ],
)
def test_optional_field_of_a_key_is_not_safe(type_: str, is_key: bool) -> None:
    old = edited(ADDRESSES, "Group<Price>", f"Group<{type_}>")
    old += "struct Index<K, V> do\n  entries :: Map<K, V>\nend\n"
    new = edited(old, *field("Price", "tax :: Int = 0"))
    classes = [line.partition(":")[0] for line in compare(old, new) + compare(new, old)]
    assert classes == (["staged", "breaking"] if is_key else ["safe", "safe"])


def test_message_type_of_a_spawned_function_is_compared() -> None:
    old = edited(REMOTE, "actor worker", "fn worker")
    assert compare(old, edited(old, "n + 1", "n + 1.0")) == [
        "breaking: function worker/1 changed from (Int) -> () in a Pid<Int> "
        "to (Int) -> () in a Pid<Float>"
    ]


def test_changed_actor_is_safe_only_if_neither_build_starts_it_remotely() -> None:
    local = edited(REMOTE, 'Node.spawn("a@b", worker', "spawn(worker")
    found = [
        line.partition(":")[0]
        for old, new in [(local, local), (local, REMOTE), (REMOTE, local)]
        for line in compare(old, edited(new, "n + 1", "n + 1.0"))
    ]
    assert found == ["safe", "staged", "breaking"]


def test_type_passed_through_a_generic_function_is_compared() -> None:
    old = 'fn named<T>(text :: String) -> Name<T> = Name.of(text)\nfn a() -> Name<Int> = named("a")'
    assert compare(old, edited(old, "<Int>", "<Bool>")) == [
        'breaking: name "*" changed from Int to Bool'
    ]


def test_renamed_name_is_breaking() -> None:
    assert compare(ADDRESSES, edited(ADDRESSES, 'Name.of("desk")', '"till" |> Name.of()')) == [
        'breaking: name "desk" of type Int was removed',
        'safe: name "till" of type Int was added',
    ]


@pytest.mark.slow
def test_command_prints_positions_and_fails_for_breaking_changes(tmp_path: Path) -> None:
    def project(name: str, cart: str, price: str) -> None:
        files = {"mesh.toml": '[package]\nname = "shop"\nversion = "0.1.0"\n', "carts.mpl": cart}
        write_files(tmp_path / name, files | {"prices.mpl": f"pub fn price() = {price}\n"})

    def run(*arguments: str) -> tuple[int, str, str]:
        done = meshc("compat", *arguments, cwd=tmp_path)
        return done.returncode, done.stdout, done.stderr

    project("old", CART, "1")
    project("new", edited(CART, "  Open\n", "  Open\n  Lost\n"), "1.0")
    report = (
        "new/carts.mpl:8:3: staged: variant Carts.Status.Lost was added\n"
        "  help: create it only after all nodes run the new build\n"
        "new/prices.mpl:1:8: safe: function Prices.price/0 changed from () -> Int to () -> Float, "
        "but no build starts it on another node\n"
        "1 safe, 1 staged, 0 breaking\n"
    )
    assert run("old", "new") == (3, report, "")
    assert run("old", "new", "--strict") == (1, report, "")
    assert run("old", "old", "--strict") == (0, "0 safe, 0 staged, 0 breaking\n", "")
    status, out, _ = run("new", "old")
    assert status == 1
    assert "new/carts.mpl:8:3: breaking: variant Carts.Status.Lost was removed\n" in out


def test_command_names_the_program_that_cannot_be_compiled(tmp_path: Path) -> None:
    write_files(tmp_path, {"good.mpl": "fn main() = ()\n", "bad.mpl": "fn main() = nonsense\n"})
    done = meshc("compat", "good.mpl", "bad.mpl", cwd=tmp_path)
    assert (done.returncode, done.stdout) == (1, "")
    assert "[E0004]" in done.stderr
    assert done.stderr.endswith("because 'bad.mpl' does not compile.\n")
    done = meshc("compat", "missing", "good.mpl", cwd=tmp_path)
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr == "error: Project directory 'missing' does not exist\n"


@pytest.mark.parametrize(
    ("program", "subject"),
    [
        (edited(CART, "Paid(Int)", "Paid(net :: Int, tax :: Int)"), "variant Main.Status.Paid"),
        (
            edited(CART, "_cents :: Int", "net :: Int, tax :: Int"),
            "handler Pay of entity Main.Cart",
        ),
    ],
)
def test_swapping_two_values_of_one_type_is_breaking(program: str, subject: str) -> None:
    swapped = edited(program, "net :: Int, tax ::", "tax :: Int, net ::")
    assert compare(program, swapped) == [f"breaking: {subject} changed the position of net, tax"]
    assert compare(program, edited(program, "net ::", "price ::")) == []


SAGA = """\
struct Order do
  cents :: Int
end

struct Parcel do
  code :: String
end

type Verdict do
  Approved
end

fn approval() -> Signal<Verdict> = Signal.of("approval")

@step fn ship(_street :: String, _town :: String) = Parcel { code: "" }

fn deliver() = ship("a", "b").code

@workflow fn checkout(_order :: Order) do
  Workflow.receive(approval(), 1)
  deliver()
end
"""
LABEL = '@step fn label() = ""\n\n'
WORKFLOW_CHANGES = [
    (("@step", "@step(retries: 1)"), []),
    (("@workflow fn checkout", '@stored("Main.checkout") @workflow fn buy'), []),
    (("ship", "post", "@step", '@stored("Main.ship") @step'), []),
    (
        ("checkout", "buy"),
        ["breaking: workflow Main.checkout appears to be renamed to Main.buy"],
    ),
    (
        ("@step ", ""),
        ["breaking: step Main.ship was removed"],
    ),
    (
        ("fn deliver() = ", f"{LABEL}fn deliver() = label() <> "),
        ["safe: step Main.label was added"],
    ),
    (
        ("fn deliver", f"{LABEL}@workflow fn other() = label()\n\nfn deliver"),
        ["safe: step Main.label was added", "safe: workflow Main.other was added"],
    ),
    (
        ("_order :: Order", "_order :: Int"),
        ["breaking: workflow Main.checkout changed from (Main.Order) -> String to (Int) -> String"],
    ),
    (
        ("_street :: String, _town", "_town :: String, _street"),
        ["breaking: step Main.ship changed the position of _street, _town"],
    ),
    (
        ("Signal<Verdict>", "Signal<Int>"),
        ['breaking: signal "approval" changed from Main.Verdict to Int'],
    ),
    (
        ('"approval"', '"consent"'),
        [
            'breaking: signal "approval" appears to be renamed to "consent"',
        ],
    ),
    (
        (
            *field("Order", "tip :: Int"),
            *field("Parcel", "grams :: Int = 0"),
            "Approved",
            "Approved\n  Denied",
        ),
        [
            "breaking: field Main.Order.tip was added without a default",
            "safe: field Main.Parcel.grams was added with a default",
            "staged: variant Main.Verdict.Denied was added",
        ],
    ),
]


@pytest.mark.parametrize(("edits", "expected"), WORKFLOW_CHANGES)
def test_changes_of_workflows_steps_and_signals(
    edits: tuple[str, ...], expected: list[str]
) -> None:
    assert sorted(compare(SAGA, edited(SAGA, *edits))) == sorted(expected)


def test_command_compares_the_bodies(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    paths = [tmp_path / "old.mpl", tmp_path / "new.mpl"]
    for ms, path in enumerate(paths):
        path.write_text(f"@workflow fn nap() = Workflow.sleep({ms})\n")
    assert main(["compat", *map(str, paths)]) == 1
    assert "new.mpl:1:22: breaking: duration of Workflow.sleep" in capsys.readouterr().out


def test_new_index_is_safe_on_distributed_sql(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    source = """struct Balance do cents :: Int end deriving(Row)
@entity service Account do
  fn init(_owner :: String) = 0
  fn view(n) = Balance { cents: n }
end
"""
    indexed = edited(source, "fn view", "@index(cents) fn view")
    write_files(tmp_path, {"old/main.mpl": source, "new/main.mpl": indexed})
    monkeypatch.setenv("MESH_STORE", "cockroachdb://db/a")
    assert main(["compat", str(tmp_path / "old"), str(tmp_path / "new")]) == 0
