# `?` in a closure converts to the error type that the closure is expected to have.
type Problem do
  Invalid(String)
  Negative(Int)
end

impl From<String> for Problem do
  fn from(text :: String) -> Problem = Invalid(text)
end

struct Rule<T, E> do
  check :: Fun(String) -> Result<T, E>
end

struct Strict do
  check :: Fun(String) -> Int ! Problem
end

fn parse(text :: String) -> Int ! String = String.to_int(text).ok_or("not a number: ${text}")

fn doubled<E>() -> Rule<Int, E> where E: From<String> do
  Rule { check: fn text -> Ok(parse(text)? * 2) end }
end

fn run(check :: Fun(String) -> Int ! Problem) = println("${check("x")} ${check("4")}")

fn main() do
  run(Strict { check: fn text -> Ok(parse(text)? + 1) end }.check)
  run(fn text -> Ok(parse(text)?) end)
  run(doubled().check)
  let plain :: Rule<Int, String> = doubled()
  println("${plain.check("y")}")
end
