fn one_line(r :: Int!String) -> Int!Int = case r do Ok(cups); Err(_) -> Err(0) end

fn last_on_line(r :: Int!String) -> Int!Int = case r do Err(_) -> Err(0); Ok(cups) end

fn after_block(o :: Int?) = case o do Some(n) -> do Some("${n}") end; (None); end

# The body is not indented, so indentation says nothing about its last line.
fn flat(o :: Int?) -> Int? do
case o do
Some(n) -> Some(n)
None ->
println("flat")
Some(0)
end
end

# These lines are aligned with the arms, but none has the form of an arm.
fn not_arms(o :: Int?) do
  case o do
    Some(n) ->
      println("call")
    Math.abs(n)
    None ->
      println("operator")
    1 + 1
  end
end

# A statement follows the aligned line, so the body continues.
fn continued(o :: Int?) do
  case o do
    None -> 0
    Some(n) ->
      let m = n
    nil
      m
  end
end

fn returns_on_next_line(ok) do
  let _ = ok or
    return 1
  let _ = Math.max(
    0,
    return 2
  )
  3
end

fn main() do
  println("${one_line(Ok(1))} ${one_line(Err("a"))} ${last_on_line(Ok(2))} ${after_block(None)}")
  println("${flat(None)} ${not_arms(Some(-4))} ${not_arms(None)} ${continued(Some(5))}")
  println("${returns_on_next_line(false)} ${returns_on_next_line(true)}")
end
