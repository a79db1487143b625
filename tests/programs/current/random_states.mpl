fn main() do
  let (first, a) = Random.next_int(Random.seed(42), 1, 100)
  let (second, b) = Random.next_unit_ppm(first)
  let (third, c) = Random.next_int(second, -9223372036854775807 - 1, 9223372036854775807)
  println("${first} ${a} ${second} ${b} ${third} ${c}")
  println("${Random.seed(0)} ${Random.seed(-1)} ${Random.next_int(-1, -3, -3)}")
  println("${Random.next_unit_ppm(0) == Random.next_unit_ppm(Random.seed(0))}")

  # The same call also seeds the generator of the process.
  let state = Random.seed(7)
  let drawn = Random.int(0..1000000000)
  Random.seed(state)
  println("${drawn == Random.int(0..1000000000)}")
  println("${Job.await(Job.async(fn -> Random.next_int(1, 2, 1) end))}")
end
