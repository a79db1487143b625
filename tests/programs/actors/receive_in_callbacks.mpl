# A callback that runs in the process of a connection or a job may receive messages.
fn inline(_request) do
  HTTP.stream(200, %{}, fn write ->
    send(self(), "inline")
    receive do
      text -> write("${text}")
    end
  end)
end

fn bound(_request) do
  let forward = fn write ->
    send(self(), "bound")
    receive do
      text -> write(text)
    end
  end
  HTTP.stream(200, %{}, forward)
end

fn pump(write) do
  receive do
    text -> do
      write("${text};")
      pump(write)
    end
    after 0 -> ()
  end
end

fn named(_request) do
  send(Process.self(), "one")
  send(Process.self(), 2)
  HTTP.stream(200, %{}, pump)
end

fn routes() do
  HTTP.router()
    |> HTTP.on_get("/inline", inline)
    |> HTTP.on_get("/bound", bound)
    |> HTTP.on_get("/named", named)
    |> HTTP.on_get("/handler", fn _ ->
      receive do
        text -> HTTP.response(200, text)
        after 0 -> HTTP.response(200, "no message")
      end
    end)
end

fn piped() do
  let job = (fn ->
    send(self(), 20)
    receive do
      n -> n + 1
    end
  end)
    |> Job.async()
  Job.await(job)
end

# The job's messages are strings, although those of the actor are integers.
actor counter() do
  receive do
    n -> do
      let job = Job.async(fn ->
        send(self(), "job")
        receive do
          text -> text <> " ${n + 1}"
        end
      end)
      println("${Job.await(job)}")
    end
  end
end

fn main() do
  for path in ["/inline", "/bound", "/named", "/handler"] do
    println(HTTP.dispatch(routes(), "GET", path, "").body)
  end
  println("${piped()}")
  send(spawn(counter), 1)
end
