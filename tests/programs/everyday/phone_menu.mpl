# Interpret a phone menu script for many callers, and report their destinations and times.
let script = """
  main: say 9 Press 1 for orders, 2 for bills
  menu 1=orders 2=bills
  retry 3 main
  connect reception
  orders: say 7 Press 1 for a new order, 0 to go back
  menu 1=sales 0=main
  retry 3 orders
  sales: connect sales
  bills: connect accounts
  """

type Step do
  Say(seconds :: Int)
  Menu(Map<String, String>)
  Retry(limit :: Int, target :: String)
  Connect(desk :: String)
end

struct Call do
  keys :: List<String>
  retries :: Int
  seconds :: Int
end

fn number(word :: String) -> Int = word.to_int().unwrap()

fn parse(words :: List<String>) -> Step do
  case words do
    "say" :: seconds :: _ -> Say(number(seconds))
    "menu" :: choices -> Menu(Map.from_list(choices.filter_map(fn c -> c.split_once("=") end)))
    ["retry", limit, target] -> Retry(number(limit), target)
    ["connect", desk] -> Connect(desk)
    _ -> panic("unknown step: ${words.join(" ")}")
  end
end

fn load(text :: String) -> (List<Step>, Map<String, Int>) do
  let lines = text.lines().map(fn line -> line.split_once(": ").unwrap_or(("", line)) end)
  let labels = for (at, (label, _)) in lines.enumerate() when label != "" do
    (label, at)
  end
  (lines.map(fn ((_, step)) -> parse(step.words()) end), Map.from_list(labels))
end

fn answer(steps :: List<Step>, labels :: Map<String, Int>, at :: Int, caller :: Call) -> (String, Int) do
  case steps.get(at) do
    Say(seconds) -> answer(steps, labels, at + 1, %{caller | seconds: caller.seconds + seconds})
    Retry(limit, target) when caller.retries < limit -> answer(
      steps,
      labels,
      labels.get(target),
      %{caller | retries: caller.retries + 1}
    )
    Retry(_, _) -> answer(steps, labels, at + 1, caller)
    Menu(_) when caller.keys.is_empty() -> ("hung up", caller.seconds)
    Menu(choices) ->
      let next = choices.find(caller.keys.head()).map(fn target -> labels.get(target) end)
      answer(steps, labels, next.unwrap_or(at + 1), %{caller |
        keys: caller.keys.tail(),
        seconds: caller.seconds + 2
      })
    Connect(desk) -> (desk, caller.seconds)
  end
end

pub fn run(size :: Int) -> String do
  let (steps, labels) = load(script)
  let outcomes = for n in 0..size do
    let keys = (0..2 + n % 6).map(fn k -> "${(n * n / 7 + k * n / 3 + k) % 6}" end)
    answer(steps, labels, 0, Call {
      keys: keys,
      retries: 0,
      seconds: 0
    })
  end
  let lines = for {desk, calls} in outcomes.group_by(Tuple.first) do
    "${desk}: ${calls.length()} calls after ${calls.map(Tuple.second).sum() / calls.length()} s"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
