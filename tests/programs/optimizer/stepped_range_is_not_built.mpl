# A loop over a stepped range can stop long before its elements could all be created.
fn main() do
  let first = for n in (0..4_000_000_000_000).step(-7) do
    if n < 3_999_999_999_980 do
      break
    end
    n % 100
  end
  println("${first}")
end
