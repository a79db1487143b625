##! The supervision tree, and access to the parts that request handlers share.

from Services.RateLimiter import start_rate_limiter

service Registry do
  fn init(db :: PoolHandle) = db

  call Database() :: PoolHandle do |db|
    (db, db)
  end
end

fn named(name :: String, pid :: Pid) -> Pid do
  Process.register(name, pid)
  pid
end

supervisor Top(db :: PoolHandle, limit :: Int, window_ms :: Int) do
  child registry do
    start: fn -> named("todos", Registry.start(db)) end
  end

  child limiter do
    start: fn -> named("limiter", start_rate_limiter(limit, window_ms)) end
  end
end

## Starts the services. If their supervisor gives up, the link exits the program with status 101.
pub fn start_runtime(db :: PoolHandle, limit :: Int, window_ms :: Int) -> Pid do
  spawn_link(Top, db, limit, window_ms)
end

pub fn database() -> PoolHandle do
  Registry.database(Process.whereis("todos"))
end

pub fn limiter() -> Pid do
  Process.whereis("limiter")
end
