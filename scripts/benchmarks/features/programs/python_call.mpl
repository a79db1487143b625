# Call short Python functions with the default options, in a program that has processes.
@python("urllib.parse.quote") fn quote(text :: String) -> String

@python("statistics.fmean") fn mean(values :: List<Float>) -> Float

fn run(n :: Int) -> String do
  Timer.sleep(0)
  "${(0..n).map(fn i -> quote("a b/${i}").length() + Float.to_int(mean([1.0, i.to_float()])) end).sum()}"
end

fn main() = println(run(Env.args().head().to_int().unwrap()))
