let early = return 1

fn wrong_type(ok :: Bool) -> Int do
  ok or (return "no")
  1
end

fn in_guard(n :: Int) -> Int = case n do
  m when m > 0 or (return 0) -> m
  _ -> 1
end

fn right_operands_are_checked() -> Int = Math.max(return 1, missing)

fn main() = println("")
