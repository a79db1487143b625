# A Json value can be used wherever a String is expected, including as a method receiver.
fn main() do
  let j = json { a: 1 }
  println("${j.length()} ${j.to_upper()} ${j.contains("a")}")
  println("${json { b: [1, 2] }.replace("2", "3")}")
end
