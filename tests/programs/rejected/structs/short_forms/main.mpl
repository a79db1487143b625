import Shapes

service Cache do
  fn init() = Some(1)

  cast Clear() do |Some(_)|
    None
  end

  cast Split() do |(a, _)|
    a
  end
end

fn main() do
  let x = 1
  let _ = Shapes.Secret { x }
  let _ = Shapes.Piont { x }
  let _ = Shapes.Shape { x }
  let Other.Point { x } = Shapes.Point { x }
  let Shapes.Point { y } = Shapes.Point { x }
  let _ = Shapes.Point { x, z }
end
