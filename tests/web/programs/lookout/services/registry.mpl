##! A registry of shared resources, for handlers that capture no variables.

struct Known do
  pool :: PoolHandle
  writer :: Pid
  meter :: Pid
  started_at :: Int
end

service Registry do
  fn init(pool :: PoolHandle, writer :: Pid, meter :: Pid) -> Known do
    Known {
      pool: pool,
      writer: writer,
      meter: meter,
      started_at: DateTime.to_unix_secs(DateTime.utc_now())
    }
  end

  call GetPool() :: PoolHandle do |known|
    (known, known.pool)
  end

  call GetWriter() :: Pid do |known|
    (known, known.writer)
  end

  call GetMeter() :: Pid do |known|
    (known, known.meter)
  end

  call GetUptime() :: Int do |known|
    (known, DateTime.to_unix_secs(DateTime.utc_now()) - known.started_at)
  end
end

pub fn start_registry(pool :: PoolHandle, writer :: Pid, meter :: Pid) -> Int do
  let pid = Registry.start(pool, writer, meter)
  Process.register("registry", pid)
end

pub fn current_pool() -> PoolHandle do
  Registry.get_pool(Process.whereis("registry"))
end

pub fn current_writer() -> Pid do
  Registry.get_writer(Process.whereis("registry"))
end

pub fn current_meter() -> Pid do
  Registry.get_meter(Process.whereis("registry"))
end

pub fn uptime() -> Int do
  Registry.get_uptime(Process.whereis("registry"))
end
