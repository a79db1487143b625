##! Fixed-window rate limiter: counts requests per client and resets the counts after each window.

struct Limits do
  limit :: Int
  counts :: Map<String, Int>
end

service RateLimiter do
  fn init(limit :: Int) -> Limits do
    Limits {
      limit: limit,
      counts: %{}
    }
  end

  call Allow(client :: String) :: Bool do |state|
    let seen = if Map.has_key(state.counts, client) do
      Map.get(state.counts, client)
    else
      0
    end
    let next = %{state | counts: Map.put(state.counts, client, seen + 1)}
    (next, seen < state.limit)
  end

  cast Reset() do |state|
    %{state | counts: %{}}
  end
end

# Resets the counts every `ms` milliseconds, until the limiter exits.
actor window_ticker(limiter :: Pid<RateLimiter>, ms :: Int) do
  Timer.sleep(ms)
  if Process.alive(limiter) do
    RateLimiter.reset(limiter)
    window_ticker(limiter, ms)
  end
end

pub fn start_rate_limiter(limit :: Int, ms :: Int) -> Pid<RateLimiter> do
  let limiter = RateLimiter.start(limit)
  spawn(window_ticker, limiter, ms)
  limiter
end
