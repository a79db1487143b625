# Properties of random numbers, in a program without processes.
fn main() do
  Random.seed(7)
  println("${(0..5).map(fn _ -> Random.int(1..7) end)}")
  let throws = (0..600).map(fn _ -> Random.int(-1..2) end)
  println(
    "${throws.sort().all(fn n -> n >= -1 && n <= 1 end)} ${throws.contains(-1)} ${throws.contains(1)}"
  )
  println("${Random.int(-9223372036854775807..9223372036854775807) == 0}")
  let nobody :: List<Int> = []
  println("${Random.pick(nobody)} ${Random.shuffle(nobody)}")
  println("${Crypto.random_hex(0).length()} ${Crypto.random_hex(4) != Crypto.random_hex(4)}")
  println("${Random.int(3..3)}")
end
