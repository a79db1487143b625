interface Shape do fn area(self) -> Int; fn name(self) -> String do "shape" end; end

interface Source do
  type Item;
  fn first(self) -> Self.Item;
end

struct Square do
  side :: Int
end

impl Shape for Square do fn area(self) -> Int do self.side * self.side end; end

impl Source for Square do type Item = Int; fn first(self) -> Int = self.side end

service Tally do
  fn init() -> Int = 0
  call Total() :: Int do |n| (n, n) end
  receive do |n| :one -> n + 1; :ten -> n + 10; _ -> n; end
end

fn bit(b) = case b do true -> 1; false -> 0 end

fn sign(n) = match n do 0 -> "zero"; -1 -> "minus one"; n when n > 0 -> "plus"; _ -> "minus"; end

fn blocks(o) = case o do Some(n) -> do let m = n + 1; m * 2 end; None -> do 0 end; end

fn nested(a, b) = case a do true -> case b do true -> 3; false -> 2 end; false -> 0;; end

fn at_line_ends(o) do
  case o do
    Some(0) -> 0; # A comment follows the separator.
    Some(n) ->
      let m = n; m + 1; None -> -1;
  end
end

fn leaves(o) do
  case o do None -> return; Some(n) -> println("${n}") end
end

fn main() do
  println("${bit(true)} ${bit(false)} ${List.map([0, -1, 5, -5], sign)}")
  println("${blocks(Some(1))} ${blocks(None)} ${nested(true, false)}")
  println("${List.map([Some(0), Some(1), None], at_line_ends)}")
  println("${[case 1 do 1 -> "a"; _ -> "b" end]}")
  leaves(None)
  leaves(Some(7))
  let square = Square { side: 3 }
  println("${square.area()} ${square.name()} ${square.first()}")
  send(self(), 2)
  println(receive do 1 -> "one"; 2 -> "two"; after 0 -> "none" end)
  println(receive do 1 -> do "one" end; after 0 -> "none"; end)
  println(receive do 1 -> "one"; after 0 -> do "block" end; end)
  let tally = Tally.start()
  send(tally, :one)
  send(tally, :ten)
  println("${Tally.total(tally)}")
end
