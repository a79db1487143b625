fn zeros(count :: Int) -> Bytes = Bytes.repeat(0, count).unwrap()

fn main() do
  let packed = Gzip.encode(Bytes.from_utf8("mesh"))?
  println("${Gzip.decode(packed, 4)?.to_utf8()} ${Gzip.decode(packed, 3)}")
  println("${Gzip.decode(packed, -1)}")
  println("${Gzip.decode(Gzip.encode(Bytes.empty())?, 0)}")
  println("${Gzip.decode(packed.concat(packed), 8)?.to_utf8()}")
  let truncated = packed.slice(0, packed.length() - 1)
  let invalid = [Bytes.empty(), truncated, packed.concat(zeros(1)), packed.concat(truncated)]
  for data in invalid do
    println("${Gzip.decode(data, 100)}")
  end
  let limit = 16 * 1024 * 1024
  let largest = Gzip.encode(zeros(limit))?
  println("${Gzip.decode(largest, limit)} ${Gzip.encode(zeros(limit + 1))}")
  println("${Gzip.decode(largest.concat(packed), 2 * limit)}")
  Ok(())
end
