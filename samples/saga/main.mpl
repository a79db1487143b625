# An HTTP server for the order saga in orders.mpl. README.md explains it.
#
# Run it, place an order and read the result:
#
#   ./scripts/meshc run samples/saga
#   curl -d 100 localhost:8080/orders/teapot
#   curl localhost:8080/orders/teapot

from Orders import approval, checkout

fn id(request) = Request.param(request, "id").unwrap()

fn place(request) do
  Workflow.start(id(request), checkout, Request.body(request).to_int().unwrap())
  HTTP.response(202, "accepted")
end

fn approve(request) do
  let run = Workflow.handle(id(request), checkout)
  case Service.attempt(fn -> Workflow.signal(run, approval(), true) end) do
    Ok(_) -> HTTP.response(202, "approved")
    Err(Refused(reason)) -> HTTP.response(404, reason)
    Err(error) -> HTTP.response(503, "${error}")
  end
end

fn show(request) do
  case Workflow.await(Workflow.handle(id(request), checkout), 30000) do
    Ok(Ok(text)) | Ok(Err(text)) -> HTTP.response(200, text)
    Err(Timeout) -> HTTP.response(202, "in progress")
    Err(NotFound) -> HTTP.response(404, "no such order")
    Err(error) -> HTTP.response(409, "${error}")
  end
end

# This route simulates the provider. It declines to ship the order `fragile`.
fn provider(request) do
  let is_fragile = Request.body(request).contains("fragile")
  HTTP.response(
    if is_fragile and Request.path(request) == "/ship" do
      422
    else
      200
    end,
    ""
  )
end

fn main() do
  HTTP.router()
    |> HTTP.on_post("/orders/:id", place)
    |> HTTP.on_post("/orders/:id/approval", approve)
    |> HTTP.on_get("/orders/:id", show)
    |> HTTP.on_post("/:action", provider)
    |> HTTP.serve(8080)
end
