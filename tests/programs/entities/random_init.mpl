# The first turn stores the result of an `init` that is random, even if it only reads.

fn new_token() = Crypto.uuid4()

@entity service Session do
  fn init(_user :: String) = new_token()

  call Token() :: String do |token|
    (token, token)
  end
end

@entity service Gate do
  fn init(_user :: String) = 0

  call Check() :: String do |visits|
    (visits, Session.token(Service.key()))
  end
end

fn main() do
  let token = Session.token("ann")
  println("${Session.token("ann") == token and Gate.check("bob") == Session.token("bob")}")
  println("sessions: ${Session.keys(None, 9)}, gates: ${Gate.keys(None, 9)}")
end
