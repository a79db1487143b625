# The operator or the conversion computes the function. It is not the callee itself.
struct Offset do
  amount :: Int
end

impl Neg for Offset do
  type Output = Fun(Int) -> Int
  fn neg(self) = fn n -> n - self.amount end
end

struct Failure do
  text :: String
end

impl From<String> for Failure do
  fn from(text :: String) -> Failure = Failure { text: text }
end

fn handler() -> Result<Fun(Int) -> Int, String> = Ok(fn n -> n + 1 end)

fn handle(n :: Int) -> Int ! Failure = Ok(handler()?(n))

fn main() do
  let offset = Offset { amount: 2 }
  println("${(-offset)(10)} ${10 |> (-offset)} ${handle(1)}")
end
