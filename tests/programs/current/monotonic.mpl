fn main() do
  let before = Timer.now_us()
  let start = Monotonic.now_nanos()
  println("${start / 1000 >= before} ${Monotonic.elapsed(start, Monotonic.now_nanos()).is_ok()}")
  println("${Monotonic.elapsed(5, 5)} ${Monotonic.elapsed(-5, 7)} ${Monotonic.elapsed(7, 5)}")
  println("${Monotonic.elapsed(-1, 9223372036854775807)}")
  println("${Duration.millis(0)} ${Duration.millis(9223372036854)} ${Duration.seconds(3)}")
  println("${Duration.millis(9223372036855)} ${Duration.seconds(9223372037)}")
  println("${Duration.millis(-1)} ${Duration.seconds(-1)}")
end
