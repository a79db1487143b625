##! Everything that has a colour of its own.
#= A comment #= in a comment =# goes on =#
import Math

## An arrow.
struct Arrow do
  from :: Int
  type :: String
end deriving(Json, Eq)

@cluster(2) pub fn work() -> Int = 0x1F + 0b101 + 0o17 + 1_000

@sharded(idle: 60000) service Room do
  fn init(_name :: String) = 0

  watch Size() :: Int do |size, _names :: List<String>|
    let watch = size
    watch + 1
  end

  @stored("Empty") watch IsEmpty() do |size|
    size == 0
  end
end

@entity("Old.Seat") service Seat do
  cast Expire() do |holder|
    Seat.expire(after: 1000)
    holder
  end
end

@step(retries: 2, timeout: :infinity) @python("math.sqrt") fn root(x :: Float) -> Float

@workflow(cron: "0 14 * * *") fn report(_due :: DateTime) = root(2.0)

fn half(x :: Float) -> Float ! String do
  Ok(x * 0.5e3 / 2.0)
end

fn arrow(kind :: String) = json { type: kind, on: true, off: nil, left: "a\tb#{1 + 1}c" }

fn main() do
  let text = """
    one "quoted" ${%{"a" => [1, 2]}} two
    """
  let found = Regex.is_match(~r/^a"[a-z]\/+$/i, text)
  let names = ["b", "a"]
    |> List.map(fn name -> name end)
  for n in 0..3 when not found and n != 2 do
    println("${n}: ${names} ${"inner ${:atom}"} ${arrow("x")} ${half(Math.pi)}")
  end
  case [
    Arrow {
      from: 1,
      type: "a"
    }
  ] do
    first :: rest -> println("${first.type} ${rest.length()}")
    _ -> send(self(), :done)  # the end
  end
end

let accented = "caf\u{e9}"

@stored("Old.Row")
struct Bench do
  @stored("places") seats :: Int
end

fn finish(game, link, monitor) = Game.end(game, link) + Game.do(game) + Game.match(game, monitor)

fn quoted(with :: borrow String, cond :: _) do
  let alias = ["""a "b"""", with, """${cond}"""""]
  fn Some(trap) when trap > 0 -> alias | _ -> [] end
end
