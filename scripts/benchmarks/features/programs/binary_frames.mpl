# Pack messages into frames with a length and a checksum, and unpack them.
fn checksum(data :: Bytes) -> Int = data.to_list().sum() % 256

fn pack(text :: String) -> Bytes do
  let body = text.to_bytes()
  Bytes.from_list([body.length(), checksum(body)]).concat(body)
end

fn unpack(data :: Bytes, at :: Int, texts :: List<String>) -> List<String> ! String do
  case (data.at(at), data.at(at + 1)) do
    (Some(size), Some(sum)) ->
      let body = data.slice(at + 2, at + 2 + size)
      if checksum(body) != sum do
        return Err("bad checksum")
      end
      unpack(data, at + 2 + size, texts.append(body.to_string()?))
    _ -> Ok(texts)
  end
end

fn run(n :: Int) -> String ! String do
  let data = (0..n).reduce(Bytes.from_list([]), fn data, i ->
    data.concat(pack("sensor ${i % 40} reads ${i}"))
  end)
  let texts = unpack(data, 0, [])?
  Ok("${data.length()} ${texts.length()} ${texts.last()}")
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
