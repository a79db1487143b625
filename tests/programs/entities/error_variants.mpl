type Mood do
  Unknown
  Refused(Int)
end deriving(Debug)

struct Lease do
  days :: Int
end

fn describe(error :: CallError) -> String do
  case error do
    Crashed(text) | NoReply(text) -> text
    Refused(text) -> "refused: ${text}"
    Overloaded -> "overloaded"
    NoProcess -> "unavailable"
    Timeout | NoConnection -> "unknown"
  end
end

fn is_overloaded(result :: Result<Int, CallError>) -> Bool do
  case result do
    Err(Overloaded) -> true
    _ -> false
  end
end

# A variable may resemble a built-in variant.
fn total(Token :: Int, Available :: Int) = Token + Available

fn main() do
  let Taken = 1
  println("${total(Taken, 2)}")
  let lease = Lease { days: 3 }
  println("${inspect([Unknown, Refused(lease.days)])}")
  println("${describe(Overloaded)}, ${describe(Timeout)}, ${describe(CallError.Refused("no"))}")
  println("${is_overloaded(Err(Overloaded))} ${is_overloaded(Err(CallError.Overloaded))}")
  let failed :: Result<Int, CallError> = Err(CallError.Overloaded)
  println("${failed == Err(Overloaded)} ${Err(Overloaded) == failed} ${Overloaded}")
end
