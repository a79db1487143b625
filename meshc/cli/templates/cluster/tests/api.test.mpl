import Api

fn request(method, path) = HTTP.dispatch(Api.router(), method, path, "")

test("each room keeps its own points through a restart") do
  request("POST", "/rooms/red/ada")
  request("POST", "/rooms/blue/ada")
  Entity.restart()
  assert_eq(request("POST", "/rooms/red/ada").body, json { points: 2 })
  assert_eq(request("GET", "/rooms/blue").body, json { ada: 1 })
end

test("a long room name is rejected") do
  assert_eq(request("GET", "/rooms/${"x".repeat(600)}").status, 400)
end
