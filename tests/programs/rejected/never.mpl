# No value has the type Never, and the type of `return` does not hide the type of another value.
fn result() -> Never = 1

fn items() -> List<Never> = [1]

fn argument(f :: Fun(Never) -> String) = f(1)

fn created() -> Never = default()

fn in_tuple(c :: Bool) -> String do
  let (first, _) = if c do
    (
      if c do
        return ""
      else
        return ""
      end,
      2
    )
  else
    (1, 2)
  end
  first
end

fn in_list(c :: Bool) -> String do
  List.head(if c do
    [
      if c do
        return ""
      else
        return ""
      end
    ]
  else
    [1]
  end)
end

fn in_call(f, c :: Bool) -> String = if c do
  f(if c do
    return ""
  else
    return ""
  end)
else
  f(1)
end

fn main() = println(in_call(String.to_upper, false))
