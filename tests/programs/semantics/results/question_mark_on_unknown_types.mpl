# If the type of `o` is not yet known, the function's return type determines what `o?` unwraps.
fn declared(o) -> Int? do
  Some(o? + 1)
end

fn fallible(r) -> Int ! String do
  Ok(r? + 1)
end

fn inferred(o) = Some(o? + 1)

fn bound(o) do
  let value = o?
  let same = value
  Some(same + value)
end

fn shown(r) do
  println("got ${r?}")
end

fn main() do
  println("${declared(Some(1))} ${declared(None)}")
  println("${fallible(Ok(1))} ${fallible(Err("no"))}")
  println("${inferred(Some(2))} ${inferred(None)}")
  println("${bound(Some(3))} ${bound(None)}")
  println("${shown(Ok(4))} ${shown(Err("no"))}")
  let twice = fn o -> Some(o? * 2) end
  println("${twice(Some(5))} ${twice(None)}")
end
