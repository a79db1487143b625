# An actor may tail-call another actor only if both receive the same message type.
actor texts() do
  receive do
    "numbers" -> numbers()
    text -> println(text <> "!")
  end
end

actor numbers() do
  receive do
    n -> println("${n + 1}")
  end
end

actor not_last() do
  texts()
  println("never")
end

fn main() do
  spawn(texts)
  spawn(not_last)
end
