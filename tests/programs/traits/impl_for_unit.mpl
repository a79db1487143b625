interface Reply do
  fn status(self) -> Int
  fn line(self) -> String do
    "status ${self.status()}"
  end
end

impl Reply for Unit do
  fn status(self) = 204
end

impl Reply for String do
  fn status(self) = 200
end

fn respond<T>(reply :: T) -> String where T: Reply = reply.line()

fn main() do
  let nothing = ()
  println("${nothing.status()} ${Reply.status(())}")
  println("${respond(())}, ${respond("text")}")
end
