import Config

test("the default settings are valid") do
  assert(Config.port() > 0)
  assert(Config.write_limit() > 0)
  assert(Config.window_ms() > 0)
end
