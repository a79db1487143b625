# Replay downloads against LRU caches of several sizes.
struct Cache do
  capacity :: Int
  files :: Map<String, Int>
  used :: Int
  hits :: Int
  fetched :: Int
end

fn downloads(size :: Int) -> List<(String, Int)> do
  for n in 0..size do
    let file = n * 7919 % 211 * (n * 31 % 97) / 150
    ("/media/${file}.jpg", 20 + file * 37 % 180)
  end
end

fn evict(cache :: Cache) -> Cache do
  if cache.used <= cache.capacity do
    cache
  else
    let oldest = cache.files.keys().head()
    evict(%{cache | used: cache.used - cache.files.get(oldest), files: cache.files.delete(oldest)})
  end
end

fn serve(cache :: Cache, (path, kilobytes) :: (String, Int)) -> Cache do
  if cache.files.has_key(path) do
    # Maps preserve insertion order, so this marks the file as most recently used.
    %{cache | files: cache.files.delete(path).put(path, kilobytes), hits: cache.hits + 1}
  else
    evict(%{cache |
      files: cache.files.put(path, kilobytes),
      used: cache.used + kilobytes,
      fetched: cache.fetched + kilobytes
    })
  end
end

pub fn run(size :: Int) -> String do
  let requests = downloads(size)
  let lines = for capacity in [1000, 3000, 8000] do
    let empty = Cache {
      capacity: capacity,
      files: %{},
      used: 0,
      hits: 0,
      fetched: 0
    }
    let cache = requests.reduce(empty, serve)
    "${capacity} kB: ${cache.hits} hits, ${cache.fetched} kB fetched, ${cache.files.size()} kept"
  end
  lines.join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
