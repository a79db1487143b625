# Three libraries for HTTP: one for Trio, one for asyncio, one that blocks.

@python("httpx.AsyncClient") type Client
@python("httpx.AsyncClient(trust_env=False, timeout=60)") fn client() -> Client
@python("client.get(url)", :trio) fn get(client :: Client, url :: String) -> Response ! String
@python("httpx.Response") type Response
@python("response.text", :here) fn text(response :: Response) -> String

@python("aiohttp.ClientSession") type Session
@python("sessions.opened", :asyncio) fn opened() -> Session
@python("sessions.fetched", :asyncio)
fn fetched(session :: Session, url :: String) -> String ! String
@python("session.close()", :asyncio) fn close(session :: Session)

@python("requests.get(url, timeout=60).json()")
fn document(url :: String) -> Map<String, Int> ! String

# The server answers a request for a name when there are two.
actor second(url :: String) do
  case document(url) do
    Ok(found) -> println("and ${found}")
    Err(reason) -> println(reason)
  end
end

@python("signal_clock.install") fn use_signal_clock()

fn main() do
  use_signal_clock()
  let base = Env.get("BASE", "")
  let http = client()
  spawn(second, "${base}/trio")
  case get(http, "${base}/trio") do
    Ok(response) -> println("trio ${text(response)}")
    Err(reason) -> println(reason)
  end
  let session = opened()
  for name in ["asyncio", "connection", "kept"] do
    spawn(second, "${base}/${name}")
    println("${name} ${fetched(session, "${base}/${name}")}")
  end
  spawn(second, "${base}/thread")
  println("thread ${document("${base}/thread")}")

  let nowhere = "http://127.0.0.1:${Env.get("CLOSED", "")}"
  case get(http, nowhere) do
    Ok(_) -> println("trio: somebody answers")
    Err(reason) -> println("trio: ${String.split(reason, ":") |> List.head()}")
  end
  case fetched(session, nowhere) do
    Ok(_) -> println("asyncio: somebody answers")
    Err(reason) -> println("asyncio: ${String.split(reason, ":") |> List.head()}")
  end
  case document(nowhere) do
    Ok(_) -> println("thread: somebody answers")
    Err(reason) -> println("thread: ${String.split(reason, ":") |> List.head()}")
  end
  close(session)
end
