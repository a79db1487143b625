# A pipeline of actors that smooths simulated share prices with NumPy.
#
#   ./scripts/meshc run samples/python/walks.mpl
#
# Output:
#
#   sencha: 250 days, 96.2 to 120.6, smoothed 97.0 to 119.8
#   assam: 250 days, 93.8 to 124.8, smoothed 94.6 to 123.7
#   genmaicha: 250 days, 85.1 to 103.4, smoothed 86.7 to 102.7

# The array is opaque to Mesh. `:shared` passes it between actors without copying, which is safe
# because no code modifies it.
@python("numpy.ndarray", :shared) type Prices
@python("100 + numpy.cumsum(numpy.random.RandomState(seed).normal(size=days))")
fn walk(seed :: Int, days :: Int) -> Prices
@python("numpy.convolve(prices, numpy.ones(days) / days, mode='valid')")
fn smoothed(prices :: Prices, days :: Int) -> Prices
@python("len(prices)", :here) fn length(prices :: Prices) -> Int
@python("(prices.min(), prices.max())", :here) fn range(prices :: Prices) -> (Float, Float)

type Report do
  Report(String, Prices, Prices)
end

actor smoother(reporter :: Pid<Report>) do
  receive do
    (name, prices) -> send(reporter, Report(name, prices, smoothed(prices, 5)))
  end
  smoother(reporter)
end

fn shown(prices :: Prices) -> String do
  let (lowest, highest) = range(prices)
  "${lowest.format(1)} to ${highest.format(1)}"
end

fn main() do
  let next = spawn(smoother, self())
  let teas = ["sencha", "assam", "genmaicha"]
  for (seed, name) in teas.enumerate() do
    send(next, (name, walk(seed, 250)))
  end
  for _ in teas do
    receive do
      Report(name, prices, smooth) -> println(
        "${name}: ${length(prices)} days, ${shown(prices)}, smoothed ${shown(smooth)}"
      )
    end
  end
end
