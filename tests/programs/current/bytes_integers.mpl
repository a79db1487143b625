fn first_word(data :: Bytes) -> Int ! BytesError do
  let word = Bytes.read_u16_be(data, 0)?
  Ok(word + 1)
end

fn main() do
  let data = Bytes.from_hex("01020304050607f8ff")?
  println("${Bytes.read_u16_be(data, 7)} ${Bytes.read_u16_le(data, 7)}")
  println("${Bytes.read_u32_be(data, 5)} ${Bytes.read_u32_le(data, 5)}")
  println("${Bytes.read_u64_be(data, 1)} ${Bytes.read_u64_le(data, 1)}")
  println("${Bytes.read_u16_be(data, 8)} ${Bytes.read_u32_le(data, -4)}")
  println("${Bytes.read_u64_be(data, 9223372036854775807)}")
  println("${first_word(data)} ${first_word(Bytes.empty()) == first_word(data.slice(0, 1))}")

  for number in [0, 65535, 65536, -1] do
    println("${Bytes.write_u16_be(number).map(Bytes.to_hex)}")
  end
  for digits in ["4294967295", "4294967296"] do
    println("${Bytes.write_u32_be(U64.parse(digits)?).map(Bytes.to_hex)}")
  end
  println("${Bytes.write_u64_be(U64.parse("18446744073709551614")?).map(Bytes.to_hex)}")

  for (offset, width) in [(8, 1), (0, 2), (0, 4), (1, 8), (2, 8), (-1, 1), (0, 3), (0, 0)] do
    println("${Bytes.read_uint_le(data, offset, width)}")
  end
  let cases = [("255", 1), ("256", 1), ("+1", 4), ("18446744073709551615", 8), ("-1", 2), ("1", 3)]
  for (digits, width) in cases do
    println("${Bytes.write_uint_le(digits, width).map(Bytes.to_hex)}")
  end
  Ok(())
end
