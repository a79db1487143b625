from Api.Router import build_router
from Config import database_url, port, write_limit, window_ms
from Runtime.Registry import start_runtime

fn start() -> String ! String do
  let status = Node.start_from_env()?
  let pool = Pool.open(database_url(), 1, 10, 5000)?
  start_runtime(pool, write_limit(), window_ms())
  Ok(status.mode)
end

fn main() do
  case start() do
    Err(reason) -> Log.error("failed to start: ${reason}")
    Ok(mode) -> do
      Log.info("started: ${mode}")
      HTTP.serve(build_router(), port())
    end
  end
  # `HTTP.serve` never returns, so startup has failed. Report that to the service manager.
  exit(1)
end
