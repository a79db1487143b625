fn hex(data) = data.to_hex()

fn main() do
  let data = Bytes.from_utf8("hé")
  println("${Bytes.length(Bytes.empty())} ${hex(data)} ${Bytes.to_base64(data)}")
  println("${Bytes.to_base64(Bytes.from_utf8("a"))} [${Bytes.to_hex(Bytes.empty())}]")
  println("${Bytes.to_utf8(data)} ${Bytes.to_utf8(data.slice(0, 2))}")
  # A surrogate is invalid, and a byte order mark is kept.
  println("${Bytes.from_hex("eda080")?.to_utf8()}")
  println(
    Bytes.from_hex("efbbbf61")?.to_utf8()?
      |> Bytes.from_utf8()
      |> Bytes.to_hex()
  )

  println("${Bytes.get(data, 0)} ${data.get(2)} ${Bytes.get(data, 3)} ${Bytes.get(data, -1)}")
  for (byte, count) in [(255, 2), (0, 0), (256, 1), (-1, 0), (0, -1), (0, 1000000000000000)] do
    println("${Bytes.repeat(byte, count).map(hex)}")
  end
  let other = Bytes.from_utf8("hè")
  println("${Bytes.secure_equals(data, data)} ${Bytes.secure_equals(data, other)}")
  println("${Bytes.secure_equals(data, Bytes.empty())}")

  println(Bytes.to_base58(Bytes.from_utf8("Hello World!")))
  println("${Bytes.to_base58(Bytes.from_hex("0000287fb4cd")?)} [${Bytes.to_base58(Bytes.empty())}]")
  for text in ["11233QC4", "", "111", "0", "O", "I", "l", "2 ", "é"] do
    println("${Bytes.from_base58(text).map(hex)}")
  end

  println(Crypto.sha256_hex(Bytes.from_utf8("abc")))
  println(Crypto.sha512_hex(Bytes.from_utf8("abc")))
  Ok(())
end
