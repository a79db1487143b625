# A node with 1,000 members of a group: groups.mpl NAME. Each input line is a command.

struct Quote do
  number :: Int
end

fn quotes() -> Group<Quote> = Group.of("quotes")

fn desk() -> Name<Int> = Name.of("desk")

fn inbox() -> Name<Group<Quote>> = Name.of("inbox")

# Reports the numbers that it has received when a negative one arrives.
actor member(tally :: Pid<List<Int>>, seen :: List<Int>) do
  receive do
    quote -> if quote.number < 0 do
      send(tally, seen)
      member(tally, [])
    else
      member(tally, seen.append(quote.number))
    end
  end
end

actor counter() do
  let reports = for _ in 0..1000 do
    receive do
      seen -> seen
    end
  end
  println("received ${reports.frequencies()}")
  counter()
end

actor printer() do
  receive do
    group -> println("got ${group} ${group == quotes()}")
  end
end

fn obey(words :: List<String>) do
  case words do
    ["connect", node] -> println("connect ${Node.connect(node)}")
    ["disconnect", node] -> println("disconnect ${Node.disconnect(node)}")
    ["members"] -> println("members ${Group.members(quotes()).length()}")
    ["register"] -> println("register ${Name.register(desk(), self_pid())}")
    ["whereis"] -> println("whereis ${Name.whereis(desk()).is_some()}")
    ["listen"] -> println("listen ${Name.register(inbox(), spawn(printer))}")
    ["share"] -> send(Name.whereis(inbox()).unwrap(), quotes())
    _ ->
      for number in words do
        Group.publish(quotes(), Quote { number: number.to_int().unwrap() })
      end
      ()
  end
end

fn self_pid() -> Pid = Process.self()

fn follow() do
  case IO.read_line() do
    Ok(line) ->
      obey(line.split(" "))
      follow()
    Err(_) -> ()
  end
end

fn main() do
  let tally = spawn(counter)
  for _ in 0..1000 do
    Group.join(quotes(), spawn(member, tally, []))
  end
  Node.start("${List.get(Env.args(), 0)}@127.0.0.1:0", "a cookie for tests")
  println("started ${Node.self()}")
  follow()
end
