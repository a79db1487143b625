fn shop(carts :: Map<String, Map<String, Int>>, user :: String, item :: String) do
  let cart = carts.get_or(user, %{})
  if cart.size() < 10 do
    carts.put(user, cart.put(item, 1))
  else
    carts
  end
end

fn word(tokens :: List<String>) -> (String, List<String>) do
  case tokens do
    first :: rest -> (first, rest)
    [] -> ("", [])
  end
end

fn sum(tokens :: List<String>) -> (String, List<String>) do
  case word(tokens) do
    (left, "+" :: rest) ->
      let (right, later) = sum(rest)
      ("(${left} ${right})", later)
    other -> other
  end
end

fn main() do
  let carts = Env.args().reduce(%{}, fn carts, item -> shop(carts, "ada", item) end)
  let (tree, _) = sum("a + b + c".words())
  println("${carts.size()} ${tree}")
end
