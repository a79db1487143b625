# A program's own names take priority over `Service`, `CallError` and its variants.
import Service

type CallError do
  Timeout
  Crashed(Int)
end deriving(Display, Eq, Ord, Json)

struct NoProcess do
  name :: String
end

fn code(error :: CallError) -> Int do
  case error do
    Timeout -> 0
    Crashed(n) -> n
  end
end

fn main() do
  let Overloaded = 5
  println("${code(Timeout)} ${code(Crashed(Overloaded))} ${Json.encode(Crashed(1))} ${Timeout}")
  println("${NoProcess { name: "a" }.name} ${Service.stop(1)} ${Timeout < Crashed(1)}")
  println("${Service.attempt(fn -> Supervisor.count(Process.whereis("nobody")) end)}")
end
