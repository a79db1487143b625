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
