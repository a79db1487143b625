struct Account do
  balance :: U128
end deriving(Eq, Ord, Hash, Display, Debug)

fn u64(text :: String) -> U64 = U64.parse(text).unwrap()

fn i128(text :: String) -> I128 = I128.parse(text).unwrap()

fn same(a, b) = a == b

fn main() do
  for text in ["0", "+7", "007", "18446744073709551616", "-0", "", "+", " 1", "1_0", "1.0", "٣"] do
    println("[${text}] ${U64.parse(text)}")
  end
  println("${U64.parse("9".repeat(1000000))} ${U64.parse("0".repeat(1000000) <> "1")}")
  println("${I128.parse("-0")} ${I128.parse("-")} ${I128.parse("+-1")} ${I128.parse("-+1")}")

  let (zero, one, top) = (u64("0"), u64("1"), u64("18446744073709551615"))
  println("${U64.add(top, zero)} ${U64.add(top, one)} ${U64.subtract(zero, one)}")
  println("${U64.multiply(top, top)} ${U64.divide(top, u64("2"))} ${U64.divide(one, zero)}")
  println("${U64.compare(zero, top)} ${U64.compare(top, top)} ${U64.compare(top, one)}")
  println("${U64.to_int(u64("9223372036854775807"))} ${U64.to_int(top)} ${U64.to_string(top)}")
  println("${one.add(one)} ${one.to_int()} ${top.to_string()} ${top.inspect()}")

  let large = U128.parse("340282366920938463463374607431768211455")?
  println("${U128.add(large, large)} ${U128.subtract(large, large)} ${U128.to_int(large)}")
  println("${U128.parse("340282366920938463463374607431768211456")}")

  let lowest = i128("-170141183460469231731687303715884105728")
  println("${I128.divide(lowest, i128("-1"))} ${I128.divide(i128("-7"), i128("2"))}")
  println("${I128.subtract(lowest, i128("1"))} ${I128.multiply(lowest, i128("-1"))}")
  println("${I128.to_int(i128("-9223372036854775808"))} ${I128.to_int(lowest)}")

  println("${one == u64("01")} ${one != top} ${same([one], [u64("1")])} ${one < top}")
  let names = %{top => "top", one => "one"}
  println("${names} ${names.find(u64("1"))} ${Set.from_list([one, u64("1")]).size()}")
  println("${List.sort([top, u64("10"), u64("9")])} ${one.hash() == u64("1").hash()}")
  let account = Account { balance: large }
  println("${account.inspect()} ${account == Account { balance: large }} ${account < account}")
  println("${Job.await(Job.async(fn -> U128.divide(large, large) end))}")
  Ok(())
end
