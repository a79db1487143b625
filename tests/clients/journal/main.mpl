# The nodes of `./scripts/check clients`. They take commands as those in `tests/entities/bank` do.

@python("probes.install", :here) fn install_probes()
@python("probes.set_flag", :here) fn set_flag(name :: String, value :: Bool)
@python("probes.uncommitted", :here) fn uncommitted() -> Int

@entity service Journal do
  fn init(_key :: String) -> List<String> = []

  # The pause keeps calls in flight, so that a fault interrupts some of them.
  call Append(token :: String, pause :: Int) :: Int do |tokens|
    if pause > 0 do
      Timer.sleep(pause)
    end
    (tokens.append(token), tokens.length())
  end

  call Tokens() :: List<String> do |tokens|
    (tokens, tokens)
  end

  call Padding(size :: Int) :: String do |tokens|
    (tokens, String.repeat("x", size))
  end
end

pub fn news() -> Group<String> = Group.of("news")

# Publishes up to 10 MB per second.
actor publisher() do
  Group.publish(news(), String.repeat("x", 100000))
  receive do
    _ -> ()
    after 10 -> publisher()
  end
end

fn run(words :: List<String>) -> String do
  case words[0] do
    "tokens" -> words.drop(1).map(fn key -> Journal.tokens(key).join(" ") end).join(";")
    "uncommitted" -> "${uncommitted()}"
    "publish" ->
      spawn(publisher)
      ""
    "flag" ->
      set_flag(words[1], words[2] == "on")
      ""
    _ -> ""
  end
end

actor command(line :: String) do
  let words = line.split(" ")
  case Job.await(Job.async(fn -> run(words.drop(1)) end)) do
    Ok(result) -> println("${words[0]} ok ${result}")
    Err(text) -> println("${words[0]} failed ${text}")
  end
end

fn main() do
  install_probes()
  Node.start(Env.get("NODE", ""), Env.get("MESH_CLUSTER_COOKIE", ""))
  Journal.tokens("warm-up", timeout: 60000)
  println("ready")
  for line in IO.lines() do
    spawn(command, line)
  end
end
