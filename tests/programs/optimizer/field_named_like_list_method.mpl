# A call of a function field named `prepend` is not a list operation.
struct Log do
  n :: Int
  prepend :: Fun(Int) -> Log
end

fn log(n :: Int) -> Log = Log {
  n: n,
  prepend: fn x -> log(n + x) end
}

fn go(l :: Log, i :: Int) -> Log = if i == 0 do
  l
else
  go(l.prepend(i), i - 1)
end

fn main() = println("${go(log(0), 3).n}")
