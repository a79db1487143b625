# `send` has the type `()` where the program does not read it.

fn declared(pid :: Pid<Int>) -> () do
  send(pid, 1)
end

fn inferred(pid) = send(pid, 2)

fn beside_println(pid, n) do
  case n do
    0 -> println("nothing to send")
    _ -> send(pid, n)
  end
end

fn ends_in_let(pid :: Pid<Int>) -> () do
  let _sent = send(pid, 4)
end

fn wrapped(pid :: Pid<Int>) -> () ! String do
  send(pid, 5)
end

fn in_variant(pid, is_sent) do
  if is_sent do
    Some(send(pid, 6))
  else
    Some(())
  end
end

fn main() do
  let me = self()
  let results :: List<()> = [declared(me), inferred(me), beside_println(me, 3), ends_in_let(me)]
  println("${results} ${wrapped(me)} ${in_variant(me, true)}")
  let unit :: () = send(me, 7)
  let () = send(me, 8)
  let _ = send(me, 9)
  let mixed = if unit == () do
    send(me, 10)
  else
    println("never")
  end
  println("${mixed} ${send(me, 11) == ()} ${List.map([12], fn n -> send(me, n) end)}")
  let received = for _ in 0..12 do
    receive do
      n -> n
    end
  end
  println("${received}")
end
