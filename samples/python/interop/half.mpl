# A `:data` type with its own codec.
@python("fractions.Fraction", :data, codec: "fraction_codec") type Fraction
@python("fractions.Fraction") fn fraction(text :: String) -> Fraction
@python("float") fn to_float(value :: Fraction) -> Float

fn main() do
  let half = fraction("0.5")
  println("${half} ${half == fraction("2/4")} ${to_float(half)}")
end
