# The cowboy server for `bench web`: ERL_LIBS=FOLDER elixir cowboy.exs PORT, where FOLDER has cowboy-*/ebin

[port] = System.argv()

defmodule Answer do
  def init(request, task) do
    {:ok, answer(task, request), task}
  end

  defp answer(:hello, request), do: json(~s({"hello":"world"}), request)

  defp answer(:item, request), do: json(~s({"id":"#{:cowboy_req.binding(:id, request)}"}), request)

  defp answer(:echo, request) do
    {:ok, body, request} = :cowboy_req.read_body(request)
    json(body, request)
  end

  defp json(body, request) do
    :cowboy_req.reply(200, %{"content-type" => "application/json"}, body, request)
  end
end

defmodule Echo do
  def init(request, state), do: {:cowboy_websocket, request, state}
  def websocket_handle({:text, text}, state), do: {[{:text, text}], state}
  def websocket_handle(_frame, state), do: {[], state}
  def websocket_info(_message, state), do: {[], state}
end

routes = [
  {"/", Echo, []},
  {"/hello", Answer, :hello},
  {"/items/:id", Answer, :item},
  {"/echo", Answer, :echo}
]

{:ok, _} = :application.ensure_all_started(:cowboy)

{:ok, _} =
  :cowboy.start_clear(
    :bench,
    %{socket_opts: [ip: {127, 0, 0, 1}, port: String.to_integer(port)], max_connections: :infinity},
    # The maximum number of requests per connection. cowboy's own limit is 1,000,000.
    %{env: %{dispatch: :cowboy_router.compile([{:_, routes}])}, max_keepalive: :infinity}
  )

Process.sleep(:infinity)
