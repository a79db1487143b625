fn header(data :: Bytes) -> Bytes ! String do
  let part = Bytes.slice(data, 2, 4)?
  Ok(part)
end

fn returned(data :: Bytes) -> Bytes ! String do
  data
    |> Bytes.slice(2, 4)
end

fn matched(data :: Bytes) do
  let joined = Bytes.concat(data, data)
  case joined do
    Ok(_) -> 1
    _ -> 0
  end
end

fn unwrapped() = Bytes.from_list([1]).unwrap()

fn digest(data :: Bytes) = Bytes.to_hex(Crypto.sha256(data))

fn long_digest(data :: Bytes) = Crypto.sha512(data).to_hex()

fn main() = ()
