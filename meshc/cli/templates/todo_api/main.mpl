from Api.Router import build_router
from Config import database_path, port, write_limit, window_ms
from Runtime.Registry import start_runtime
from Storage.Tables import create_tables

fn start() -> () ! String do
  let db = Pool.open("sqlite:${database_path()}", 1, 5, 5000)?
  create_tables(db)?
  start_runtime(db, write_limit(), window_ms())
  Ok(())
end

fn main() do
  case start() do
    Err(reason) -> Log.error("failed to start: ${reason}")
    Ok(_) -> HTTP.serve(build_router(), port())
  end
  # `HTTP.serve` never returns, so startup has failed. Report that to the service manager.
  exit(1)
end
