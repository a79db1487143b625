"""The formatter's output for each language construct."""

import re

import pytest

from tests.unit.formatter.layouts import laid_out


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("fn inc(n)do⏎n+1⏎end", "fn inc(n) do⏎  n + 1⏎end⏎"),
        ("fn half(n) when n>1=n/2", "fn half(n) when n > 1 = n / 2⏎"),
        ("let rate :: Float=0.5", "let rate :: Float = 0.5⏎"),
        (
            "if a do 1 else if b do 2 else 3 end",
            "if a do⏎  1⏎else if b do⏎  2⏎else⏎  3⏎end⏎",
        ),
        (
            "for i in 0..9 when i%2==0 do⏎println(i)⏎end",
            "for i in 0..9 when i % 2 == 0 do⏎  println(i)⏎end⏎",
        ),
        ("case n do⏎x when x>9->1⏎_->2⏎end", "case n do⏎  x when x > 9 -> 1⏎  _ -> 2⏎end⏎"),
        ("let s=load()|>parse()|>save(1)", "let s = load()⏎  |> parse()⏎  |> save(1)⏎"),
        ("xs|2>pick(f)", "xs |2> pick(f)⏎"),
        ("let g=fn(x) do⏎let y=x⏎y⏎end", "let g = fn (x) do⏎  let y = x⏎  y⏎end⏎"),
        ("let g=fn x,y->x end", "let g = fn x, y -> x end⏎"),
        ("from A import (c,d,)", "from A import (⏎  c,⏎  d⏎)⏎"),
        ("import A.B⏎import C⏎let x=1", "import A.B⏎import C⏎⏎let x = 1⏎"),
        ("let a=1;let b=2", "let a = 1⏎⏎let b = 2⏎"),
        (
            'pub struct P do⏎table "people"⏎id::Int⏎end deriving(Schema,Json)',
            'pub struct P do⏎  table "people"⏎  id :: Int⏎end deriving(Schema, Json)⏎',
        ),
        (
            "impl A.B for C do⏎fn f(self)do⏎self⏎end⏎end",
            "impl A.B for C do⏎  fn f(self) do⏎    self⏎  end⏎end⏎",
        ),
        ('"a #{1+2} b"', '"a #{1 + 2} b"⏎'),
        ("", ""),
        ("⏎ ⏎", ""),
    ],
)
def test_basic_constructs(text: str, expected: str) -> None:
    assert laid_out(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            "case r do⏎Ok(v) -> do⏎log(v)⏎v⏎end⏎end",
            "case r do⏎  Ok(v) -> do⏎    log(v)⏎    v⏎  end⏎end⏎",
        ),
        ("@cluster pub fn f() = 1", "@cluster pub fn f() = 1⏎"),
        ("@cluster(3)⏎pub fn f() = 1", "@cluster(3) pub fn f() = 1⏎"),
        ("let (a,b) = Some(x)", "let (a, b) = Some(x)⏎"),
        (
            '@python( "math.sqrt" ,:here , )⏎fn root(x::Float)->Float⏎@python("a.B")type Box < T >',
            '@python("math.sqrt", :here) fn root(x :: Float) -> Float⏎@python("a.B") type Box<T>⏎',
        ),
        (
            f'@python("a") fn f(a :: Int, {"b" * 60} :: Int) -> Int',
            f'@python("a")⏎fn f(a :: Int, {"b" * 60} :: Int) -> Int⏎',
        ),
        ("type S do⏎Circle(Float)⏎⏎Dot⏎end", "type S do⏎  Circle(Float)⏎  Dot⏎end⏎"),
        ("fn f<T>(x :: List < T >) = x", "fn f<T>(x :: List<T>) = x⏎"),
        ("P{x : 1}", "P { x: 1 }⏎"),
        ("P{ }", "P {}⏎"),
        ("P{x: 1,y: 2,}", "P {⏎  x: 1,⏎  y: 2⏎}⏎"),
        ("% { b|x: 1 }", "%{b | x: 1}⏎"),
        ("f (x) ? . g ( )", "f(x)?.g()⏎"),
        (
            "interface I do⏎type Item⏎fn next(self)->Self . Item⏎end",
            "interface I do⏎  type Item⏎  fn next(self) -> Self.Item⏎end⏎",
        ),
        ("type P=(Int,Int)", "type P = (Int, Int)⏎"),
        (
            "interface I do⏎fn f(self)->Int do 1 end⏎end",
            "interface I do⏎  fn f(self) -> Int do⏎    1⏎  end⏎end⏎",
        ),
        (
            "service S do⏎call Get()::Int do|s|⏎(s,s)⏎end⏎end",
            "service S do⏎  call Get() :: Int do |s|⏎    (s, s)⏎  end⏎end⏎",
        ),
        (
            "let f=fn 0->a|n when n>1->b|_->c end",
            "let f = fn 0 -> a | n when n > 1 -> b | _ -> c end⏎",
        ),
        (
            "supervisor S do⏎strategy : one_for_one⏎⏎max_restarts: 3⏎"
            "child w do⏎start: fn->spawn(w)end⏎end⏎end",
            "supervisor S do⏎  strategy: one_for_one⏎  max_restarts: 3⏎"
            "  child w do⏎    start: fn -> spawn(w) end⏎  end⏎end⏎",
        ),
        ("[1,2,]", "[1, 2]⏎"),
        ("f(1,2,)", "f(1, 2)⏎"),
        ("a|>b|2>c(1)", "a⏎  |> b⏎  |2> c(1)⏎"),
        ("from A import b,c,", "from A import b, c⏎"),
    ],
)
def test_constructs_that_are_easily_corrupted(text: str, expected: str) -> None:
    assert laid_out(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("fn f()->Int!String=g( )", "fn f() -> Int ! String = g()⏎"),
        ("fn f()->()!String=g()", "fn f() -> () ! String = g()⏎"),
        ("fn f()->(Int,Int)?=g()", "fn f() -> (Int, Int)? = g()⏎"),
        ("fn f(x::Int ?)->Bool = not x && !y", "fn f(x :: Int?) -> Bool = not x && !y⏎"),
        (
            "fn f(g::Fun(Int,String)->Bool)->(Int)->Int = g",
            "fn f(g :: Fun(Int, String) -> Bool) -> (Int) -> Int = g⏎",
        ),
        ("fn f<T>(x::T) where T:Show,T: Eq = x", "fn f<T>(x :: T) where T: Show, T: Eq = x⏎"),
        (
            "fn f<T>(x::T) where T:Of< A,Item=Int >,T.Item :Eq = x",
            "fn f<T>(x :: T) where T: Of<A, Item = Int>, T.Item: Eq = x⏎",
        ),
        ("service S < K,V > where K:Eq do end", "service S<K, V> where K: Eq do⏎end⏎"),
        ("actor a <T> (x::T) where T:Eq do end", "actor a<T>(x :: T) where T: Eq do⏎end⏎"),
        ("-x - -1", "-x - -1⏎"),
        ("xs [0] . a", "xs[0].a⏎"),
        ('%{"a"=>1,"b"=>2}', '%{"a" => 1, "b" => 2}⏎'),
        (
            "case x do⏎h::t as all->h⏎1| 2->0⏎-1->2⏎end",
            "case x do⏎  h :: t as all -> h⏎  1 | 2 -> 0⏎  -1 -> 2⏎end⏎",
        ),
        ("let f=fn do 1 end", "let f = fn do 1 end⏎"),
        ("let f=fn()do end", "let f = fn () do end⏎"),
        ("json{a:1,b:[2]}", "json { a: 1, b: [2] }⏎"),
        ("for {k,v} in m do⏎k⏎end", "for {k, v} in m do⏎  k⏎end⏎"),
        ("spawn (f,1)", "spawn(f, 1)⏎"),
        ("def f(x)=x?", "def f(x) = x?⏎"),
        ("f(2)do|a,b|a end", "f(2) do |a, b|⏎  a⏎end⏎"),
        ("fn f() do⏎return⏎end", "fn f() do⏎  return⏎end⏎"),
    ],
)
def test_spacing(text: str, expected: str) -> None:
    assert laid_out(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        # The body of a `do` closure starts a new line if it is a braced literal, a pipe or a block.
        ("f(fn(x) do P{x: 1} end)", "f(fn (x) do⏎  P { x: 1 }⏎end)⏎"),
        ("f(fn(x) do %{x=>1} end)", "f(fn (x) do⏎  %{x => 1}⏎end)⏎"),
        ("f(fn(x) do x|>g end)", "f(fn (x) do⏎  x⏎    |> g⏎end)⏎"),
        (
            "f(1,fn(x) do if x do 1 end end)",
            "f(1, fn (x) do⏎  if x do⏎    1⏎  end⏎end)⏎",
        ),
        ("f(fn x->if x do 1 end end)", "f(fn x ->⏎  if x do⏎    1⏎  end⏎end)⏎"),
        ("f(fn x->⏎x⏎end)", "f(fn x -> x end)⏎"),
        ("f(fn x->⏎let y=x⏎y⏎end)", "f(fn x ->⏎  let y = x⏎  y⏎end)⏎"),
        # A multiline argument wraps the call unless it is the last one. A pipe always does.
        (
            "f(fn x->⏎let y=x⏎y⏎end,1)",
            "f(⏎  fn x ->⏎    let y = x⏎    y⏎  end,⏎  1⏎)⏎",
        ),
        ("f(1,x|>g)", "f(⏎  1,⏎  x⏎    |> g⏎)⏎"),
        ("[P{a: 1,b: 2}]", "[⏎  P {⏎    a: 1,⏎    b: 2⏎  }⏎]⏎"),
        ("case x do⏎1->⏎y⏎2->⏎a⏎b⏎end", "case x do⏎  1 -> y⏎  2 ->⏎    a⏎    b⏎end⏎"),
        ("receive do⏎n->n⏎after 5->⏎0⏎end", "receive do⏎  n -> n⏎  after 5 -> 0⏎end⏎"),
    ],
)
def test_multiline_closures_arguments_and_arms(text: str, expected: str) -> None:
    assert laid_out(text) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("first(second, third, fourth)", "first(⏎  second,⏎  third,⏎  fourth⏎)⏎"),
        ("first(second, third, fourth,)", "first(⏎  second,⏎  third,⏎  fourth,⏎)⏎"),
        ("fn first(one, second) = 12", "fn first(one, second) = 12⏎"),
        ("let x = [10000, 20000, 30000]", "let x = [⏎  10000,⏎  20000,⏎  30000⏎]⏎"),
        ("f([10000, 20000, 30000])", "f([⏎  10000,⏎  20000,⏎  30000⏎])⏎"),
        ("f(12345, fn x -> x + y end)", "f(12345, fn x ->⏎  x + y⏎end)⏎"),
        # Import lists without parentheses and interpolations are never wrapped.
        ("from A import first, second, third", "from A import first, second, third⏎"),
        ('f("${a.b(c, d, e, f, g, h, i)}")', 'f(⏎  "${a.b(c, d, e, f, g, h, i)}"⏎)⏎'),
    ],
)
def test_lists_wrap_at_the_line_width(text: str, expected: str) -> None:
    assert laid_out(text, 22) == expected


@pytest.mark.parametrize(
    "expected",
    [
        "f(aaaa, b) && g(c, dd)",
        "f(aaaa, b)⏎  && g(c, ddd)",
        "aaaa && b > 1⏎  || cccc and ddd",
        "aaaaa⏎  + bbbbb * 2⏎  + ccccc",
        "aaaaa +⏎  bbbbb -⏎  ccccc * 2",
        "aaaaaaaa ::⏎  bbbbbbbb ::⏎  rest",
        "let x = f(aaaa)⏎  <> g(bbbb)",
        "return f(aaaa)⏎  || g(bbbb)",
        "f(⏎  g(aaaaaaaa)⏎    && h(bbbbbb)⏎)",
        "xs == [⏎  10000000,⏎  20000000⏎]",
        "x == P {⏎  a: 1,⏎  b: 2⏎}",
        "fn f(aaaa, bbbb) =⏎  aaaa + bbbb",
        "let f = fn x ->⏎  x + 100 + 1000⏎end",
        # The `do` counts towards the width.
        "if f(aaa) && g(bbb) do⏎  1⏎end",
        "if f(aaa)⏎    && g(bbbb) do⏎  1⏎end",
        "while f(aaa)⏎    || g(bbbb) do⏎  1⏎end",
        "case x do⏎  n when n > 10⏎      && n < 20 -> 1⏎end",
        "a  # one⏎  && b⏎  # two⏎  && c",
        "a &&  # one⏎  b⏎  && c",
        "text.trim().split(sep)",
        "text⏎  .trim()⏎  .split(separator)",
        "A.B.load(x)?⏎  .first().name⏎  .trim()",
        "if text⏎    .trim()⏎    .has(b) do⏎  1⏎end",
        "receiver.method(⏎  argument⏎)",
        "xs.a().map(fn x ->⏎  let y = x⏎  y⏎end)",
        "xs  # one⏎  .a()⏎  # two⏎  .b()",
    ],
)
def test_chains_break_at_operators_and_dots(expected: str) -> None:
    joined = re.sub(r"⏎ *(?=[.&|+<])|(?<=[-+:=])⏎ *", " ", expected)
    for text in (expected, expected if "#" in expected else joined):
        assert laid_out(text, 22) == expected + "⏎"


def test_width_is_measured_in_characters_not_bytes() -> None:
    assert laid_out('f("äöüäöü")', 11) == 'f("äöüäöü")⏎'
    assert laid_out('f("äöüäöü")', 10) == 'f(⏎  "äöüäöü"⏎)⏎'


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("fn f(0) = 1⏎fn f(n) = 2⏎fn g() = 3", "fn f(0) = 1⏎fn f(n) = 2⏎⏎fn g() = 3⏎"),
        ("fn f(0) = 1⏎⏎⏎fn f(n) = 2", "fn f(0) = 1⏎⏎fn f(n) = 2⏎"),
        ("import A⏎⏎from B import c", "import A⏎from B import c⏎"),
        (
            "fn f() do⏎⏎a⏎⏎⏎b⏎c⏎⏎end",
            "fn f() do⏎  a⏎⏎  b⏎  c⏎end⏎",
        ),
        (
            "module M do⏎fn a() = 1⏎fn b() = 2⏎fn c() do⏎3⏎end⏎fn d() do⏎4⏎end⏎end",
            "module M do⏎  fn a() = 1⏎  fn b() = 2⏎  fn c() do⏎    3⏎  end⏎⏎"
            "  fn d() do⏎    4⏎  end⏎end⏎",
        ),
        ("struct S do⏎⏎a::Int⏎⏎b::Int⏎end", "struct S do⏎  a :: Int⏎  b :: Int⏎end⏎"),
        ("fn f() do⏎⏎end", "fn f() do⏎end⏎"),
    ],
)
def test_empty_lines_are_normalized(text: str, expected: str) -> None:
    assert laid_out(text) == expected


def test_test_file_constructs() -> None:
    text = (
        "describe( 'x' )do⏎setup do⏎let a=1⏎end⏎test(\"b\")do⏎assert_receive (:x,n),50⏎end⏎"
        'test "c" do⏎assert_receive n⏎end⏎end'
    ).replace("'", '"')
    assert laid_out(text, path="a.test.mpl") == (
        'describe("x") do⏎  setup do⏎    let a = 1⏎  end⏎⏎  test("b") do⏎'
        '    assert_receive (:x, n), 50⏎  end⏎⏎  test "c" do⏎    assert_receive n⏎  end⏎end⏎'
    )


def test_wrapped_test_name_is_joined() -> None:
    text = 'test(⏎"a"⏎) do⏎assert(true)⏎end'
    assert laid_out(text, path="a.test.mpl") == 'test("a") do⏎  assert(true)⏎end⏎'


def test_complete_program() -> None:
    text = """\
from Store.Basket import add,total
## One line of an order.
struct Line do
sku::String # stock code
price :: Option<Int>
end deriving(Eq)
fn label(l::Line)->String do
case l.price do
Some(p) when p>100->"dear"
Some(_)->do
log("cheap")
"cheap"
end
None->"free"
end
end


fn main() do

let items=seed()|>List.map(fn(i) do Line{sku: i,price: Some(3)} end)

println("#{total( items )}")
end
"""
    expected = """\
from Store.Basket import add, total

## One line of an order.
struct Line do
  sku :: String  # stock code
  price :: Option<Int>
end deriving(Eq)

fn label(l :: Line) -> String do
  case l.price do
    Some(p) when p > 100 -> "dear"
    Some(_) -> do
      log("cheap")
      "cheap"
    end
    None -> "free"
  end
end

fn main() do
  let items = seed()
    |> List.map(fn (i) do
      Line {
        sku: i,
        price: Some(3)
      }
    end)

  println("#{total(items)}")
end
"""
    assert laid_out(text) == expected.replace("\n", "⏎")


def test_field_default_is_spaced_like_a_binding() -> None:
    text = "struct A do⏎a::Int?=Some( 1 )⏎b::List<Int> =[⏎1,2]⏎end⏎"
    assert laid_out(text) == "struct A do⏎  a :: Int? = Some(1)⏎  b :: List<Int> = [1, 2]⏎end⏎"


def test_stored_name_stays_on_its_line_and_keeps_its_comments() -> None:
    text = (
        '@stored( "Old.A" ) # a⏎type A do⏎@stored("X")   Y(Int)⏎@stored("Z")⏎# b⏎W⏎end⏎'
        '@stored("Old.B")⏎@entity⏎service B do⏎@stored("C")⏎cast D() do |n| n end⏎end'
    )
    assert laid_out(text) == (
        '@stored("Old.A")  # a⏎type A do⏎  @stored("X") Y(Int)⏎  @stored("Z")⏎  # b⏎  W⏎end⏎⏎'
        '@stored("Old.B")⏎@entity service B do⏎  @stored("C")⏎  cast D() do |n|⏎    n⏎  end⏎end⏎'
    )


def test_sharded_decorator_is_on_the_line_of_its_service() -> None:
    text = '@sharded ( idle:5,role:  "game" )⏎service A do⏎fn init(_key::Int)=0⏎end'
    assert laid_out(text) == (
        '@sharded(idle: 5, role: "game") service A do⏎  fn init(_key :: Int) = 0⏎end⏎'
    )


def test_entity_decorator_is_on_the_line_of_its_service() -> None:
    text = '@entity ( "Old.A" )⏎service A do⏎cast B() do |n|⏎A.b(after:  5)⏎n end⏎end'
    assert laid_out(text) == (
        '@entity("Old.A") service A do⏎  cast B() do |n|⏎    A.b(after: 5)⏎    n⏎  end⏎end⏎'
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("@step( rate:5,retries : 1, )⏎fn f() = 1", "@step(rate: 5, retries: 1) fn f() = 1⏎"),
        ("@workflow⏎pub fn f() = 1", "@workflow pub fn f() = 1⏎"),
        (
            "@step(rate: 5) fn f() = a_long_function(1)",
            "@step(rate: 5)⏎fn f() = a_long_function(1)⏎",
        ),
        (
            "@step(rate: 5) fn f(abcdefghijklmnop) do 1 end",
            "@step(rate: 5) fn f(abcdefghijklmnop) do⏎  1⏎end⏎",
        ),
        (
            "@step(rate: 5) fn f(abcdefghijklmnopq) do 1 end",
            "@step(rate: 5)⏎fn f(abcdefghijklmnopq) do⏎  1⏎end⏎",
        ),
        (
            "@step(rate: 5, retries: 1, timeout: :infinity) fn f() = 1",
            "@step(⏎  rate: 5,⏎  retries: 1,⏎  timeout: :infinity⏎)⏎fn f() = 1⏎",
        ),
        (
            "@step(rate: 5, # a⏎retries: 1) fn f() = 1",
            "@step(⏎  rate: 5,  # a⏎  retries: 1⏎)⏎fn f() = 1⏎",
        ),
        ("@⏎step(rate: 5)⏎fn f() = 1", "@step(rate: 5) fn f() = 1⏎"),
        ("@ # a⏎step(rate: 5) fn f() = 1", "@  # a⏎  step(rate: 5)⏎fn f() = 1⏎"),
        ("@step # a⏎fn f() = 1", "@step  # a⏎fn f() = 1⏎"),
        ("@step(rate: 5)⏎# a⏎fn f() = 1", "@step(rate: 5)⏎# a⏎fn f() = 1⏎"),
        ('@step⏎@python("a")⏎fn f() -> Int', '@step @python("a") fn f() -> Int⏎'),
        ('@step(rate: 5) @python("a") fn f() -> Int', '@step(rate: 5)⏎@python("a")⏎fn f() -> Int⏎'),
    ],
)
def test_decorators_of_workflows_and_steps(text: str, expected: str) -> None:
    assert laid_out(text, 40) == expected


@pytest.mark.parametrize("word", ["setup", "teardown"])
def test_setup_and_teardown_keep_their_parentheses(word: str) -> None:
    assert laid_out(f"{word} ( )do⏎f()⏎end", path="a.test.mpl") == f"{word}() do⏎  f()⏎end⏎"
