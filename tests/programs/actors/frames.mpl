# A program's own names take precedence over those of `Frame`, and an actor can replace a socket.

@python("copy.copy") fn through_python(frame :: Frame) -> Frame

type Input do
  Socket(Frame)
  Close
end

service Text do
  fn init() = "a service"

  call Get() :: String do |state|
    (state, state)
  end
end

fn owner(socket :: Pid<Frame>) do
  receive do
    Socket(Close(reason)) -> println(reason)
    Socket(frame) ->
      send(socket, through_python(frame))
      owner(socket)
    Close -> send(socket, Frame.Close("done"))
  end
end

fn main() do
  println(Text.get(Text.start()))
  let pid = spawn(owner, self())
  for input in [Socket(Frame.Text("a")), Socket(Binary(Bytes.from_list([1]))), Close] do
    send(pid, input)
    receive do
      frame -> println("${frame}")
    end
  end
end
