# If several traits and the standard library share a method name, the receiver's class decides.
interface Sized do
  fn length(self) -> Int
end

interface Measured do
  fn length(self) -> Int
  fn add(self, n :: Int) -> Int
  fn to_string(self) -> String
end

struct Box do
  n :: Int
end

struct Rod do
  cm :: Int
end

struct Own do
  length :: Fun() -> Int
end

impl Sized for Box do
  fn length(self) = self.n
end

impl Sized for Bool do
  fn length(self) = 4
end

impl Measured for Rod do
  fn length(self) do
    Timer.sleep(0)
    self.cm
  end
  fn add(self, n) = self.cm + n
  fn to_string(self) = "rod"
end

fn size(x) = x.length()

fn named(x) = length(x)

fn plus(a, b) = a.add(b)

fn text(a) = a.to_string()

actor measures(x) do
  println("an actor: ${x.length()}")
end

fn main() do
  println("${size("hello")} ${size([1, 2])} ${size(Box { n: 7 })} ${size(Rod { cm: 8 })}")
  println("${size(true)} ${size(Own { length: fn -> 9 end })}")
  println("${named(Box { n: 7 })} ${named(Rod { cm: 8 })}")
  println("${plus(Rod { cm: 8 }, 1)} ${plus(1, 2)} ${plus(1.5, 2.0)}")
  println("${text(Rod { cm: 8 })} ${text(1)} ${text(None)}")
  let local = fn x -> x.length() end
  println("${local("abc")} ${local(Rod { cm: 5 })}")
  println("${[Box { n: 1 }, Box { n: 2 }].map(length)} ${[Rod { cm: 3 }].map(size)}")
  spawn(measures, Rod { cm: 6 })
end
