# Compute stall times and quality drops for each CDN from a video player's log.
let networks = ["north", "east", "south", "west", "island"]

let bitrates = [800, 1800, 3500, 6000]

struct Viewing do
  network :: String
  bitrate :: Int
  drops :: Int
  stalled_at :: Int?
  stalled_ms :: Int
end

fn log_line(n :: Int) -> String do
  let viewer = n / 240 * 12 + n % 12
  let event = case (n % 240 / 12, n * n / 7 % 9) do
    (0, _) -> "open ${networks.get(viewer % 5)}"
    (_, 0) -> "stall"
    (_, 1 | 2 | 3) -> "play"
    (_, 4) -> "volume ${n % 100}"
    _ -> "quality ${bitrates.get(n * 31 % 13 % 4)}"
  end
  "${n * 40 + n % 17} v${viewer} ${event}"
end

fn after_event(viewing :: Viewing, time :: Int, event :: List<String>) -> Viewing do
  case (event, viewing.stalled_at) do
    (["stall"], None) -> %{viewing | stalled_at: Some(time)}
    (["play"], Some(since)) -> %{viewing |
      stalled_at: None,
      stalled_ms: viewing.stalled_ms + time - since
    }
    (["quality", text], _) ->
      let bitrate = text.to_int().unwrap()
      if bitrate < viewing.bitrate do
        %{viewing | bitrate: bitrate, drops: viewing.drops + 1}
      else
        %{viewing | bitrate: bitrate}
      end
    _ -> viewing
  end
end

fn record(viewings :: Map<String, Viewing>, line :: String) -> Map<String, Viewing> do
  case line.words() do
    [_, viewer, "open", network] -> viewings.put(viewer, Viewing {
      network: network,
      bitrate: 0,
      drops: 0,
      stalled_at: None,
      stalled_ms: 0
    })
    time :: viewer :: event -> viewings.put(
      viewer,
      after_event(viewings.get(viewer), time.to_int().unwrap(), event)
    )
    _ -> viewings
  end
end

fn summary(network :: String, viewings :: List<Viewing>) -> String do
  let stalled = viewings.map(fn v -> v.stalled_ms end).sum() / viewings.length()
  let drops = viewings.map(fn v -> v.drops end).sum()
  let gave_up = viewings.count(fn v -> v.stalled_at.is_some() end)
  "${network}: ${viewings.length()} viewings, ${stalled} ms stalled each, ${drops} drops, ${gave_up} gave up"
end

pub fn run(size :: Int) -> String do
  let log = (0..size).map(log_line).join("\n")
  let by_network = log.lines().reduce(%{}, record).values().group_by(fn v -> v.network end)
  by_network
    .keys()
    .sort()
    .map(fn network -> summary(network, by_network.get(network)) end)
    .join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
