# A derived Debug uses the `impl Debug` of its parts, even if they also have Display.
struct Token do
  text :: String
end deriving(Eq)

impl Display for Token do
  fn to_string(self) = self.text
end

impl Debug for Token do
  fn inspect(self) = "Token(***)"
end

struct Password do
  text :: String
end

impl Display for Password do
  fn to_string(self) = "***"
end

struct Login do
  token :: Token
  earlier :: List<Token?>
  password :: Password
end

struct Header do
  token :: Token
end deriving(Display)

fn main() do
  let token = Token { text: "abc" }
  let login = Login {
    token: token,
    earlier: [Some(token)],
    password: Password { text: "hunter2" }
  }
  println(login.inspect())
  println("${(login, token)}")
  println("${[token].inspect()} ${[token]} ${Header { token: token }}")
end
