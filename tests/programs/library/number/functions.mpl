# Numeric functions, used as functions, methods and values.
fn price(x) = x.format(2)

fn main() do
  println("${price(1234.5)} ${1234.5.format(1, "'")} ${(-1234567).format(" ")} ${2.345.round(2)}")
  println("${2.pow(10)} ${(-7).modulo(3)} ${255.to_base(16)} ${Int.from_base("zz", 36)}")
  println(
    "${6.bit_and(3)} ${6.bit_or(3)} ${6.bit_xor(3)} ${6.bit_not()} ${1.shift_left(63)} ${(-8).shift_right(1)}"
  )
  println(
    "${Math.clamp(15, 0, 10)} ${Math.clamp(-0.5, 0.0, 1.0)} ${Math.log(Math.e)} ${Math.log(0.0)} ${Math.sin(Math.exp(1000.0))}"
  )
  println("${[1.0, 4.0].map(Math.log2)} ${Math.atan2(0.0, -1.0) == Math.pi}")
  println("${3.modulo(0)}")
end
