# The HTTP server of the chatbot. See README.md.

from Chats import Chat

fn chat(request) = Request.param(request, "chat").unwrap()

fn ask(request) do
  let user = chat(request)
  if Chat.ask(user, Request.body(request), id: HTTP.idempotency_key(request, user)) do
    HTTP.response(202, "answering")
  else
    HTTP.response(409, "busy")
  end
end

fn stop(request) do
  let user = chat(request)
  Chat.stop(user, id: HTTP.idempotency_key(request, user))
  HTTP.response(200, "stopped")
end

fn main() do
  Node.start_from_env().unwrap()
  HTTP.router()
    |> HTTP.on_get("/chats/:chat", fn r -> HTTP.watch(r, Chat.page(chat(r))) end)
    |> HTTP.on_post("/chats/:chat", ask)
    |> HTTP.on_post("/chats/:chat/stop", stop)
    |> HTTP.on_get("/watch.js", HTTP.watch_script)
    |> HTTP.serve(8080)
end
