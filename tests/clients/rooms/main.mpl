pub fn rooms() -> Group<Int> = Group.of("rooms")

fn sinks() -> Group<String> = Group.of("sinks")

@sharded service Room do
  fn init(_name :: String) -> List<Int> = []

  cast Put(number :: Int) do |numbers|
    List.append(numbers, number)
  end

  call Add(number :: Int) :: Int do |numbers|
    (List.append(numbers, number), List.length(numbers) + 1)
  end

  call Read() :: List<Int> do |numbers|
    (numbers, numbers)
  end

  call Host() :: String do |numbers|
    (numbers, Node.self())
  end

  call Divide(divisor :: Int) :: Int do |numbers|
    (numbers, 1 / divisor)
  end

  call Hold(key :: Int, timeout :: Int) :: Int do |numbers|
    println("holding ${key}")
    Timer.sleep(timeout)
    (numbers, key)
  end

  call Address() :: Pid<Int> do |numbers|
    Group.join(rooms(), self())
    (numbers, self())
  end

  call Is(pid :: Pid<Int>) :: Bool do |numbers|
    (numbers, pid == self())
  end

  call Scale() :: Fun(Int) -> Int do |numbers|
    (numbers, fn number -> number * List.length(numbers) end)
  end

  receive do |numbers|
    number -> List.append(numbers, number)
  end
end

@sharded service Seat do
  fn init(number :: Int) = number

  call Number() :: Int do |number|
    (number, number)
  end
end

@sharded service Total do
  fn init() = 0

  call Add(amount :: Int) :: Int do |total|
    (total + amount, total + amount)
  end

  cast Put(amount :: Int) do |total|
    total + amount
  end
end

@sharded service Sink do
  fn init(_name :: String) = 0

  call Host() :: String do |count|
    (count, Node.self())
  end

  cast Pause(path :: String) do |count|
    Group.join(sinks(), self())
    println("waiting for ${path}")
    while !File.exists(path) do
      Timer.sleep(5)
    end
    count
  end

  cast Drop(_text :: String) do |count|
    count + 1
  end

  cast Close() do |count|
    Service.delete()
    count
  end

  watch Count() :: Int do |count|
    count
  end

  receive do |count|
    text -> count + String.length(text)
  end
end

@sharded(role: "absent") service Attic do
  fn init(_name :: String) = 0

  cast Store(count :: Int) do |total|
    total + count
  end
end

pub fn members() -> List<Pid<Int>> = Group.members(rooms())

pub fn is_alive(pid :: Pid<Int>) -> Bool = Process.alive(pid)

pub fn close(pid :: Pid<Int>) = Service.stop(pid)

fn main() do
  Node.start_from_env().unwrap()
  println("ready ${Node.self()}")
end
