# Arms with shared bodies, many literals and subpatterns. Unmatched messages preserve the state.
type Order do
  Pour(String, Int)
  Wash(List<Int>)
  Close
end

service Bar do
  call Log() do |log|
    (log, log)
  end

  fn init() do
    []
  end

  receive do |log|
    Pour("tea" | "milk", n) when n > 1 -> log ++ ["warm ${n}"]
    Pour(drink, 1) | Pour(drink, 2) -> do
      let one = "one ${drink}"
      let text = if String.length(drink) > 4 do
        one <> " (long)"
      else
        one
      end
      log ++ [text]
    end
    Wash(3 :: rest) -> log ++ ["three and ${rest}"]
    Wash([a, b]) when a / b > 2 -> log ++ ["${a} by ${b}"]
  end
end

service Digits do
  call Text() do |text|
    (text, text)
  end

  fn init() do
    ""
  end

  receive do |text|
    0 -> text <> "o"
    1 -> text <> "i"
    2 -> text <> "z"
    3 -> text <> "e"
    4 -> text <> "a"
    5 -> text <> "s"
    6 -> text <> "b"
    7 -> text <> "t"
    8 -> text <> "b"
    9 | 10 | 11 | 12 -> do
      let more = text <> "g"
      more <> "!"
    end
    n when 100 / n > 4 -> text <> "?"
  end
end

fn main() do
  let bar = Bar.start()
  for order in [
    Pour("tea", 3),
    Pour("tea", 1),
    Pour("coffee", 2),
    Pour("coffee", 3),
    Wash([3, 4, 5]),
    Wash([4, 0]),
    Wash([9, 3]),
    Close
  ] do
    send(bar, order)
  end
  for line in Bar.log(bar) do
    println(line)
  end

  let digits = Digits.start()
  let untyped :: Pid = digits
  for n in 0..30 do
    send(digits, n)
  end
  send(digits, 0 - 1)
  send(untyped, "no digit")
  println(Digits.text(digits))
end
