import WsClient
from WsClient import WsMessage

type Event do
  HttpClientMetrics(Int)
  Idle
end

interface Bounded do
  fn max_redirects(self, count :: Int) -> Int
end

impl Bounded for Int do
  fn max_redirects(self, count :: Int) -> Int = self + count
end

fn show(message :: WsMessage) = message.text

fn main() do
  println(show(WsClient.connect("socket")))
  println("${[HttpClientMetrics(1), Idle]} ${1.max_redirects(2)}")
end
