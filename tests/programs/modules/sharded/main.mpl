import Rooms
from Rooms import Square

fn close(name :: String) do
  Room.monitor(name, "${name} has stopped")
  Room.close(name)
  receive do
    text -> println(text)
  end
end

fn main() do
  Room.join("red", "ann")
  "red"
    |> Rooms.Room.join("bob")
  println("${Room.show("red").players} ${Room.show("blue", timeout: :infinity).players}")
  println("${Room.keys().sort()}")
  println("${List.map([1, 2, 3], Square.area)}")
  println(Service.attempt(fn -> Square.ignore(4, timeout: 1) end).inspect())
  close("red")
  println("${Room.show("red").players}")
  close("red")
  close("blue")
end
