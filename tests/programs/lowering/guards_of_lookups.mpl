# A standard library Option that is matched immediately is not allocated, even with guards.
fn next(queue :: Queue<Int>, patient :: Bool) -> String do
  case queue.try_pop() do
    None when patient -> "waits"
    None -> "leaves"
    Some((first, rest)) -> "${first} before ${rest.size()}"
  end
end

fn price(prices :: Map<String, Int>, name :: String) -> String do
  case prices.find(name) do
    Some(cents) when cents > 100 -> "dear"
    Some(_) when name == "tea" -> "cheap tea"
    None when name == "" -> "nothing"
    Some(name) -> "${name} cents"
    None -> "no ${name}"
  end
end

fn key(line :: String, sign :: String) -> String do
  case (line.split_once("=>"), line.split_once(""), line.split_once(sign)) do
    (first, second, third) -> "${first} ${second} ${third} ${line.split_once("=").is_some()}"
  end
end

fn main() do
  println(
    "${next(Queue.new(), true)}, ${next(Queue.new(), false)}, ${next(Queue.new().push(1), true)}"
  )
  let prices = %{"rum" => 900, "tea" => 20, "jam" => 30}
  println(["rum", "tea", "jam", "", "gin"].map(fn name -> price(prices, name) end).join(", "))
  println(key("a=>b=>c", ""))
  println(key("a=>", ">"))
  println(key("", "x"))
end
