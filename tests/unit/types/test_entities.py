"""Types and compile errors of entities."""

import pytest

from meshc.effects import analyse
from meshc.source import Source
from meshc.syntax import parse
from meshc.tools.ide.doc_items import documented_items
from meshc.types.terms.print import show_scheme, show_stored
from tests.unit.types.entity_sources import GET, PUT, Check, entity, running


def main(code: str) -> str:
    return entity(GET, PUT) + f"fn main() do\nlet _ = {code}\nend\n"


def storing(type_: str, definitions: str = "") -> str:
    return definitions + "\n" + entity(f"cast Put(_value :: {type_}) do |n| n end")


REJECTED = [
    (entity(init="fn init(_key :: Float) = 0"), "E0057", "one `String` or `Int`"),
    (entity(init="fn init(_key) = 0"), "E0057", "the type is unknown"),
    (entity(init="fn init(_a :: Int, _b :: Int) = 0"), "E0057", "the only parameter"),
    (entity(init="fn init() = []"), "E0057", "`fn init(…) -> List<…>`"),
    (entity("cast Put(value) do |n| n end"), "E0057", "`value :: …`"),
    (entity("call Get() do |n| (n, Ok(n)) end"), "E0057", "the reply of `Get` is not fully"),
    (entity(init="fn init() = fn -> 1 end"), "E0057", "contains a function"),
    (entity("call Get() do |n| (n, Process.self()) end"), "E0057", "contains a pid"),
    (storing("Map<String, (Int, Pid<Int>?)>"), "E0057", "contains a pid"),
    (storing("T", "type T do\nA(T)\nB(S)\nend\nstruct S do\np :: Pid\nend"), "E0057", "pid in `S`"),
    (storing("B<B<Pid>>", "struct B<T> do\nx :: T\nend"), "E0057", "contains a pid"),
    (storing("Iter<Int>"), "E0057", "contains an iterator"),
    (storing("PoolHandle"), "E0057", "contains a database connection"),
    (storing("P", '@python("object", :shared) type P'), "E0057", "contains a Python object"),
    (entity("receive do |n|\n_ -> n\nend"), "E0056", "cannot have `receive`"),
    (entity("terminate do |_n| 1 end"), "E0056", "cannot have `terminate`"),
    (entity(running("self()")), "E0056", "cannot use `self()`"),
    (entity(running("link(Process.self())")), "E0056", "cannot use `link`"),
    (entity(running("receive do\n_ -> 1\nend")), "E0017", "an entity is not a process"),
    (entity(init='fn init() = "${self()}"'), "E0015", "an entity is not a process"),
    (entity("cast Keys() do |n| n end"), "E0023", "lists the stored keys"),
    (entity("fn helper() = 1"), "P0001", "`upgrade` and `view` are the only"),
    (entity("fn upgrade(old) = old"), "E0056", "with a type annotation"),
    (entity("fn upgrade(old :: Int) = old"), "E0056", "the current state type"),
    (entity("fn upgrade(old :: Bool) = old"), "E0001", "must return the entity's current state"),
    (entity("fn upgrade(_old :: List) = 1"), "E0057", "the old state is not fully known"),
    (
        entity("fn upgrade(_a :: Int?) = 1", "fn upgrade(_b :: Option<Int>) = 2"),
        "E0056",
        "already defined for Option<Int>",
    ),
    ("fn nap() = Timer.sleep(1)\n" + entity(init="fn init() = nap()"), "E0058", "this calls `nap`"),
    (entity(GET, "fn upgrade(old :: String) = A.get(old)"), "E0058", "`upgrade` of an entity"),
    (entity(init="fn init() = List.map([1], fn n -> Timer.sleep(n) end)"), "E0058", "may wait"),
    (entity(init="fn init() = Iter.batch([1], 5).count()"), "E0058", "may wait"),
    ("fn run(f) = f(1)\n" + entity(init="fn init() = run(Timer.sleep)"), "E0058", "may wait"),
    (entity(running("Entity.key()")), "E0004", "module `Entity` has no function `key`"),
    ("fn key() = Service.key()", "E0059", "must be written inside"),
    (
        main("case Service.attempt(fn -> 1 end) do\nErr(Panicked(_)) -> 1\n_ -> 2\nend"),
        "E0010",
        "unknown variant: Panicked",
    ),
    (main("Entity.attempt(fn -> 1 end)"), "E0004", "module `Entity` has no function `attempt`"),
    (entity(running("Service.key()"), init=""), "E0059", "has no key"),
    (entity(running("Service.key() + 1")), "E0001", "String"),
    (entity(init="fn init() = Service.delete()"), "E0059", "`Service.delete` is allowed only"),
    (main('Service.cancel("t")'), "E0059", "`Service.cancel` is allowed only"),
    (main('A.put("k", 1, after: 1, timer: "t")'), "E0059", "only in a handler of `A`"),
    (
        entity(PUT) + entity(running('1 |2> A.put("k", after: 1, timer: "t")'), name="B"),
        "E0059",
        "only in a handler of `A`",
    ),
    (entity(PUT, running('A.put("k", 1, timer: "t")')), "E0059", "needs `after:`"),
    (entity(PUT, running('A.put("k", 1, id: "i")')), "E0059", "are `after:`, `timer:`"),
    (main('A.get("k", after: 1)'), "E0059", "are `id:`, `timeout:`"),
    (main('A.put("k", 1, value: 1)'), "E0059", "by position"),
    (main('A.put("k", id: "i")'), "E0003", "1 argument missing"),
    (main('A.get("k", id: 1)'), "E0001", "a request id must be a string"),
    (main('A.put("k", 1, after: :infinity)'), "E0001", "a delay must be"),
    (main('A.get("k", id: "a", id: "b")'), "E0059", "`id:` is given twice"),
    (main("A.put(1)"), "E0003", "the first argument is the key"),
    (main("A.keys()"), "E0003", "write `A.keys(None, 100)`"),
    (entity(GET, init="") + 'fn f() = A.get("k")', "E0003", "`A` has no key"),
    (entity() + "fn f(a :: Pid<A>) = a", "E0045", "`A` is an entity, which has no pid"),
    (entity(GET, running('Iter.from(["k"]) |> Iter.any(fn k -> A.get(k) > 0 end)')), "E0060", "A"),
    (main("A.get(1)"), "E0001", "expected String, found Int"),
    (main('A.start("k")'), "E0004", "needs no start"),
    (entity(GET, running('A.get("other")')), "E0060", "`A` calls itself"),
    (entity(GET, running('Service.attempt(fn -> A.get("k") end)')), "E0060", "calls itself"),
    (entity(GET, running('["k"] |> List.map(A.get)')), "E0060", "calls itself"),
    (
        entity(GET, running('fn -> A.get("k") end\nlet f = A.get\nlet _ = f("k")')),
        "E0060",
        "itself",
    ),
]


@pytest.mark.parametrize(("text", "code", "expected"), REJECTED)
def test_invalid_entity_has_one_error(check: Check, text: str, code: str, expected: str) -> None:
    checked = check(text)
    assert [found for found in checked.codes if found[0] != "W"] == [code], checked.report()
    assert expected in checked.report()


@pytest.mark.parametrize(
    "text",
    [
        entity(PUT, running("A.put(Service.key(), 1)")),
        entity(running("A.keys(None, 1)")),
        entity(GET, running('spawn(fn -> A.get("k") end)')),
        entity(GET, running('Job.async(fn -> A.get("k") end)')),
        entity(GET) + entity(running('A.get("k")'), name="B"),
        entity("cast Keys() do |n| n end", "cast Init() do |n| n end", init=""),
        entity("fn upgrade(true :: Bool) = 1", "fn upgrade(false) = 0"),
        entity(PUT)
        + 'fn arm() = A.put("k", 1, after: 1, timer: "t")\nfn drop() = Service.delete()',
        "type Entity do\nPlayer\nOverloaded\nend\nfn f() = [Entity.Player, Overloaded]",
        "type Kind do\nEntity\nLease\nUnavailable(Int)\nend\nfn f() = [Entity, Unavailable(1)]",
        "fn f() do\nlet Available = 1\nAvailable\nend",
        "struct Panicked do\nn :: Int\nend\nfn f() = Panicked { n: 1 }",
        "fn f() do\nlet Unknown = 1\nlet Overloaded = 2\nUnknown + Overloaded\nend",
    ],
)
def test_valid_program_has_no_errors(check: Check, text: str) -> None:
    checked = check(text)
    assert not checked.typed.errors, checked.report()


def test_monotonic_clock_is_reported_once_for_each_entity(check: Check) -> None:
    clock = "fn now() = Timer.now_us() + Timer.now_ms()"
    assert check(entity(running("now()")) + clock).codes == ["W0016"]
    assert check(entity(running("Monotonic.now_nanos()"))).codes == ["W0016"]
    assert check(entity(running("DateTime.utc_now()")) + clock).codes == []


def test_cycle_is_reported_once_with_its_path(check: Check) -> None:
    first = entity(GET, running("ask()"))
    second = entity(GET, running('A.get("k")'), name="B")
    (found,) = check(first + second + 'fn ask() = B.get("k")').diagnostics
    assert found.message == "entities call each other in a cycle: A -> B -> A"
    assert [found.label, *(label.text for label in found.labels)] == [
        "this calls `ask`",
        "`A` waits for `B.get` here",
        "`B` waits for `A.get` here",
    ]
    assert "cast" in found.helps[0]


def test_rules_apply_across_modules(check_project: Check) -> None:
    checked = check_project(
        "@ other.mpl\npub fn nap() = Timer.sleep(1)\n"
        + entity()
        + '@ main.mpl\nimport Other\n@entity("Other.A") service B do\nfn init() = Other.nap()\nend'
    )
    assert [found.code for found in checked.diagnostics] == ["E0056", "E0058"]


def test_client_functions_take_the_key_and_stored_types_are_qualified(check: Check) -> None:
    text = "struct S do\nn :: Int\nend\ntype Items = List<S>\n" + entity(
        "call Size() do |items| (items, List.length(items)) end",
        init="fn init(_key :: Int) -> Items = []",
    )
    service = check(text).typed.interface.services["A"]
    types = {name: show_scheme(client.type) for name, client in service.clients.items()}
    assert types == {"keys": "(Option<Int>, Int) -> List<Int>", "size": "(Int) -> Int"}
    assert show_stored(service.entity.state) == "List<Main.S>"


def test_documentation_shows_the_stored_name_and_the_key(check: Check) -> None:
    (item,) = documented_items(check("## Counts.\n" + entity(GET).replace(" ", "\n", 1)).typed)
    assert item.doc == "Counts."
    assert item.header.splitlines() == [
        '@entity("Main.A") service A',
        "  fn init(key :: String)",
        "  call Get() :: Int",
    ]


def test_handler_that_casts_is_brief_and_callers_are_not_portable(check: Check) -> None:
    handler = running("A.put(Service.key(), 1, after: 5)")
    jobs = 'fn pure() = 1\nfn ask() = A.get("k")\nfn main() = Job.async(pure)'
    typed = check(entity(GET, PUT, handler) + jobs).typed
    effects = analyse([typed])
    assert effects.inline_handlers == set(typed.services[0].definition.handlers)
    assert ("Main", "pure", 0) in effects.portable
    assert ("Main", "ask", 0) in effects.suspending - effects.portable


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("@entity fn f() = 1", "`@entity` is not allowed on a function"),
        ("@entity struct S do\nend", "`@entity` must be followed by a service"),
        ("@entity\nactor a() do\n1\nend", "write `@entity service Name do`"),
        ("pub @entity service A do\nend", "remove `pub`"),
        ("@cluster service A do\nend", "`@cluster` is not allowed on a service"),
        ("@durable service A do\nend", "unknown decorator `@durable`"),
        ('@entity("") service A do\nend', "invalid stored name"),
        ("@entity(3) service A do\nend", "invalid stored name"),
        ('@cluster("x") pub fn f() = 1', "expected an integer"),
    ],
)
def test_misplaced_decorator_is_a_syntax_error(text: str, expected: str) -> None:
    (found,) = parse(Source("main.mpl", text))[1]
    assert expected in " ".join([found.message, *found.helps])
