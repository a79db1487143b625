# A tail call remains one if its result is converted to Json, and the result is still checked.
fn document(n :: Int, last :: String) -> Json = text(n, last)

fn text(n :: Int, last :: String) -> String do
  if n == 0 do
    last
  else
    document(n - 1, last)
  end
end

fn fetch(n :: Int) -> Result<Json, String> = retry(n)

fn retry(n :: Int) -> Result<String, String> do
  if n == 1 do
    Timer.sleep(1)
  end
  if n == 0 do
    Ok("${n}")
  else
    fetch(n - 1)
  end
end

fn main() do
  println(Json.encode([document(600000, "[1]")]))
  println("${fetch(200000)}")
  println(text(0, "not checked"))
  println(text(3, "checked"))
end
