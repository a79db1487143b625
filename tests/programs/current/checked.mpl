fn main() do
  let top = 9223372036854775807
  let bottom = -top - 1
  println("${Checked.add(top, -1)} ${Checked.add(top, 1)} ${Checked.sub(bottom, 1)}")
  println(
    "${Checked.mul(-6, 7)} ${Checked.mul(top, 2)} ${Checked.abs(-top)} ${Checked.abs(bottom)}"
  )
  println("${Checked.div(-7, 2)} ${Checked.div(bottom, -1)} ${Checked.div(0, 0)}")
  for mode in [:toward_zero, :floor, :ceil, :half_away_from_zero, :half_even] do
    let rounded = for n in [-35, -25, -5, -1, 0, 1, 5, 25, 26, 35] do
      Checked.mul_div(n, 1, 10, mode)?
    end
    println("${mode} ${rounded} ${Checked.rescale(-12350, 3, 1, mode)}")
  end
  println("${Checked.mul_div(top, top, top, :floor)} ${Checked.mul_div(top, 2, 1, :floor)}")
  println("${Checked.mul_div(1, 1, 0, :floor)} ${Checked.mul_div(4, 1, 2, :nearest)}")
  println("${Checked.rescale(5, 0, 2, :floor)} ${Checked.rescale(5, 2, 2, :nearest)}")
  println("${Checked.rescale(1, 0, 19, :floor)} ${Checked.rescale(0, 0, 38, :floor)}")
  println("${Checked.rescale(1, 38, 0, :ceil)} ${Checked.rescale(1, top, top, :ceil)}")
  println("${Checked.rescale(1, -1, 0, :floor)} ${Checked.rescale(1, 0, -1, :floor)}")
  println("${Checked.rescale(0, 0, 39, :floor)} ${Checked.rescale(1, top, 0, :floor)}")
  Ok(())
end
