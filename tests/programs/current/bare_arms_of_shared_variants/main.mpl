import Doors

type Shop do
  Open(Int)
  Shut
end

fn own(door :: Doors.Door<Int>?) do
  case door do
    Some(Open(n))
    Some(Shut)
    None
  end
end

fn qualified(door :: Doors.Door<Int>) do
  case door do
    Doors.Door.Shut
    Doors.Open(n) -> Doors.Open("${n}!")
  end
end

fn library(value :: DbValue) do
  case value do
    Text(text)
    Binary(bytes)
    Null
  end
end

fn main() do
  let door :: Doors.Door<Int>? = own(Some(Doors.Open(1)))
  let value :: DbValue = library(Text("a"))
  println("${door} ${qualified(Doors.Shut)} ${qualified(Doors.Open(2))} ${value}")
end
