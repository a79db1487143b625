fn price(is_listed :: Bool, code :: Int) -> Int do
  let cents = case (is_listed, code) do
    (true, 0) | (false, _) -> do
      println("on request")
      -1
    end
    (true, 1) -> 10
    (true, 2) -> 20
    (true, 3) -> 30
    (true, 4) -> 40
    (true, 5) -> 50
    (true, 6) -> 60
    (true, 7) -> 70
    (true, 8) -> 80
    _ -> 0
  end
  cents
end

fn main() = println("${price(true, 0)} ${price(true, 3)}")
