import Tools

fn main() do
  println("${Tools.hidden()} ${Tools.shwn()}")
  let a = Tools.Secret { x: 1 }
  let b :: Secret = 1
  println("${Tools.worker}")
end
