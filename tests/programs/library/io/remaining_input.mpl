# Each input function reads whatever the previous one left unread.
fn ask(question :: String) -> String do
  print(question)
  case IO.next_line() do
    Some(answer) -> answer
    None -> "nothing"
  end
end

fn main() do
  println(ask("Name? "))
  let numbers = for line in IO.lines().take(2) do
    String.to_int(line)
  end
  println("${numbers} [${ask("Empty? ")}]")
  println("${IO.read_all()} ${IO.next_line()} ${IO.lines().count()} ${ask("More? ")}")
end
