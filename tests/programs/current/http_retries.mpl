fn main() do
  for method in [:get, :head, :options, :post, :put, :delete, :patch] do
    println(Http.retry_class(method, "TIMEOUT_BODY: slow"))
  end
  let transient = [
    "TIMEOUT_",
    "TIMEOUT: no response within 5 ms",
    "DNS_FAILURE: unknown",
    "CONNECT_FAILURE: refused",
    "Connection refused (os error 111)",
    "No route to host (os error 113)",
    "Network is unreachable (os error 101)",
    "No connection could be made (os error 10061)"
  ]
  println("${transient.map(fn error -> Http.retry_class(:get, error) end).uniq()}")
  let permanent = [
    "",
    "TIMEOUT",
    " TIMEOUT_BODY",
    "DNS_FAILURE",
    "TLS_ERROR: x",
    "http status: 503"
  ]
  for method in [:get, :post] do
    println("${permanent.map(fn error -> Http.retry_class(method, error) end).uniq()}")
  end

  println("${[0, 1, 5, 6, 62].map(fn n -> WsClient.reconnect_delay(n, 100, 5000, 0) end)}")
  let largest = 9223372036854775807
  println("${WsClient.reconnect_delay(62, largest, largest, 0)}")
  let delays = for _ in 0..2000 do
    WsClient.reconnect_delay(1, 5, 100, 200000).unwrap()
  end
  println("${delays.uniq().sort()}")
  let capped = for _ in 0..2000 do
    WsClient.reconnect_delay(9, 1, 3, 1000000).unwrap()
  end
  println("${capped.uniq().sort()}")
  println("${WsClient.reconnect_delay(-1, 1, 1, 0)}")
  println("${WsClient.reconnect_delay(63, 1, 1, 0)}")
  println("${WsClient.reconnect_delay(0, 0, 1, 0)}")
  println("${WsClient.reconnect_delay(0, 3, 2, 0)}")
  println("${WsClient.reconnect_delay(0, 1, 1, -1)}")
  println("${WsClient.reconnect_delay(0, 1, 1, 1000001)}")
end
