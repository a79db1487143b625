# Compute the Strahler order, longest course and drought survival of a tree of tributaries.
type River do
  Spring(name :: String, km :: Int, litres :: Int)
  Confluence(km :: Int, left :: River, right :: River)
end

fn make_river(first :: Int, springs :: Int) -> River do
  let km = 1 + (first * 13 + springs * 7) % 9
  if springs == 1 do
    Spring("spring ${first}", km, 5 + first * first % 83)
  else
    let left = Math.max(1, springs * (25 + (first + springs) * 37 % 50) / 100)
    Confluence(km, make_river(first, left), make_river(first + left, springs - left))
  end
end

fn flow(Spring(_, _, litres)) = litres
fn flow(Confluence(_, left, right)) = flow(left) + flow(right)

fn order(Spring(_, _, _)) = 1
fn order(Confluence(_, left, right)) do
  let (a, b) = (order(left), order(right))
  if a == b do
    a + 1
  else
    Math.max(a, b)
  end
end

fn longest_course(river :: River) -> (Int, String) do
  case river do
    Spring(name, km, _) -> (km, name)
    Confluence(km, left, right) ->
      let (above, source) = [longest_course(left), longest_course(right)].max().unwrap()
      (km + above, source)
  end
end

fn lengthened(Spring(name, km, litres), more) = Spring(name, km + more, litres)
fn lengthened(Confluence(km, left, right), more) = Confluence(km + more, left, right)

# Reduce the flow of every spring. If one branch dries up, only the other remains.
fn in_drought(river :: River, loss :: Int) -> River? do
  case river do
    Spring(name, km, litres) when litres > loss -> Some(Spring(name, km, litres - loss))
    Spring(_, _, _) -> None
    Confluence(km, left, right) -> case (in_drought(left, loss), in_drought(right, loss)) do
      (Some(a), Some(b)) -> Some(Confluence(km, a, b))
      (Some(only), None) | (None, Some(only)) -> Some(lengthened(only, km))
      (None, None) -> None
    end
  end
end

fn describe(river :: River) -> String do
  let (km, source) = longest_course(river)
  "order ${order(river)}, ${flow(river)} litres a second, ${km} km from ${source}"
end

pub fn run(size :: Int) -> String do
  let river = make_river(0, size)
  let lines = for loss in [0, 20, 45, 70, 90] do
    "loss ${loss}: ${in_drought(river, loss).map(describe).unwrap_or("dry")}"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
