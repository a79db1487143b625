struct Reading do
  value :: Float
end deriving(Display, Debug, Json)

fn show(x) = "${x}"

fn main() do
  println("${6.0} ${-0.0} ${0.0} ${2.0 * 3.0} ${0.1 + 0.2} ${-7.0}")
  println("${9999999999999998.0} ${1.0e16} ${1.0e20} ${1.5e300} ${-1.0e100}")
  println("${0.0001} ${0.00009} ${1.5e-7} ${5.0e-324}")
  println("${0.0 / 0.0} ${1.0 / 0.0} ${-1.0 / 0.0}")
  let whole = Int.to_float(6)
  println("${whole.to_string()} ${whole.inspect()} ${String.from(whole)} ${show(whole)}")
  println("${[whole]} ${Some(whole)} ${(whole, 1)} ${%{"a" => whole}}")
  let reading = Reading { value: 1.0e20 }
  println("${reading} ${reading.inspect()}")
  println("${String.to_float(1.0e20.to_string())} ${String.to_float(1.5e-7.to_string())}")
  # JSON and fixed places have their own forms.
  println("${Json.encode(reading)} ${Json.encode([whole, 1.5e-7])}")
  println("${Float.format(1.0e20, 1)} ${Float.format(1.5e-7, 7)} ${Float.round(1.5e-7, 7)}")
end
