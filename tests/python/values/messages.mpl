# Messages for Python code, whose values have the classes of `Int` and `String`.

pub struct Box<T> do
  value :: T
end

@python("f()", :trio) fn python_actor(f :: Async)
@python("object", :shared) pub type Async

pub fn direct(f :: Async) -> Pid = spawn(python_actor, f)

pub fn indirect(f :: Async) -> Pid = spawn(fn -> python_actor(f) end)

pub fn tell_all(to :: Pid, at :: DateTime, document :: Json) do
  send(to, at)
  send(to, 7)
  send(to, (document, "1", [Some(at)], %{"a" => document}))
  send(to, Box { value: at })
  Timer.send_after(to, 0, document)
end

pub fn tell_new_actor(f :: Async, at :: DateTime) = send(spawn(python_actor, f), at)

pub fn typed(pid :: Pid) -> Pid<Json> = pid

fn relay(to :: Pid, message) = send(to, message)

pub fn relay_number(to :: Pid) = relay(to, 1)

fn relay_pair(to :: Pid, message) = relay(to, (1, message))

fn relay_later(to :: Pid, message) = Timer.send_after(to, 0, message)

pub fn relay_all(to :: Pid, at :: DateTime, document :: Json) do
  relay(to, at)
  relay_pair(to, document)
  relay_pair(to, "2")
  let local = fn message -> send(to, message) end
  local(3)
  let _ = List.map([at], local)
  relay_later(to, at)
end

actor forwarder(to :: Pid) do
  receive do
    message -> send(to, message)
  end
end

pub fn forward(to :: Pid, at :: DateTime) = send(spawn(forwarder, to), at)

actor repeater(to :: Pid) do
  receive do
    message -> relay(to, message)
  end
  repeater(to)
end

pub fn untyped_forwarders(to :: Pid) -> List<Pid> do
  let last :: Pid = spawn(repeater, to)
  let chain :: Pid = spawn(forwarder, last)
  [last, chain]
end

pub fn forward_in_job(to :: Pid, at :: DateTime) do
  let job = Job.async(fn ->
    receive do
      message -> send(to, [message])
    end
  end)
  let untyped :: Pid = job
  send(untyped, at)
  Job.await(job)
end

actor echo() do
  receive do
    (to, message) -> send(to, message)
  end
  echo()
end

pub fn echo_both(to :: Pid) do
  let pid = spawn(echo)
  send(pid, (to, 1))
  send(pid, (to, "2"))
end

actor delegator() do
  receive do
    (to, message) -> spawn(fn -> send(to, message) end)
  end
end

pub fn delegate(to :: Pid, at :: DateTime) do
  let pid :: Pid = spawn(delegator)
  send(pid, (to, at))
end

pub fn tell_later(to :: Pid, at :: DateTime) do
  let later = Timer.send_after
  later(to, 0, at)
end

service Courier do
  fn init() -> Int = 0

  call Deliver(to :: Pid, message) :: () do |count|
    send(to, message)
    (count + 1, ())
  end
end

pub fn deliver(to :: Pid, at :: DateTime) do
  let courier = Courier.start()
  Courier.deliver(courier, to, true)
  Courier.deliver(courier, to, at)
end

pub fn times_name() -> Name<DateTime> = Name.of("times")

pub fn register(to :: Pid) -> Bool = Name.register(times_name(), to) == Ok(())

pub fn relay_typed(to :: Pid<(Int, DateTime)>, at :: DateTime) = relay(to, (1, at))

pub fn relay_count(to :: Pid<Int>) = relay(to, 1)

pub fn publish(to :: Pid, at :: DateTime) do
  let times :: Group<DateTime> = Group.of("times")
  Group.join(times, to)
  Group.publish(times, at)
end

pub fn times() -> Group<DateTime> = Group.of("times")

pub fn to_job(at :: DateTime) -> DateTime ! String do
  let job = Job.async(fn ->
    receive do
      time -> time
    end
  end)
  send(job, at)
  Job.await(job)
end
