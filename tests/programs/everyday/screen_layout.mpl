# Measure nested rows and columns of labels, and compute each label's screen position.
type Widget do
  Label(String)
  Padded(Int, Widget)
  Row(List<Widget>)
  Column(List<Widget>)
end

fn build(seed :: Int, depth :: Int) -> Widget do
  if depth == 0 do
    return Label("item ${seed % 1000}")
  end
  let children = (0..2 + seed % 2).map(fn i -> build(seed * 3 + i + depth, depth - 1) end)
  case seed % 3 do
    0 -> Row(children)
    1 -> Column(children)
    _ -> Padded(1 + depth % 2, Row(children))
  end
end

fn measure(widget :: Widget) -> (Int, Int) do
  case widget do
    Label(text) -> (text.length(), 1)
    Padded(margin, inner) ->
      let (width, height) = measure(inner)
      (width + 2 * margin, height + 2 * margin)
    Row(children) ->
      let (widths, heights) = children.map(measure).unzip()
      (widths.sum(), heights.max().unwrap())
    Column(children) ->
      let (widths, heights) = children.map(measure).unzip()
      (widths.max().unwrap(), heights.sum())
  end
end

fn place(widget :: Widget, x :: Int, y :: Int) -> List<(String, Int, Int)> do
  case widget do
    Label(text) -> [(text, x, y)]
    Padded(margin, inner) -> place(inner, x + margin, y + margin)
    Row(children) ->
      let (_, placed) = children.reduce((x, []), fn ((left, placed), child) ->
        let (width, _) = measure(child)
        (left + width, placed ++ place(child, left, y))
      end)
      placed
    Column(children) ->
      let (_, placed) = children.reduce((y, []), fn ((top, placed), child) ->
        let (_, height) = measure(child)
        (top + height, placed ++ place(child, x, top))
      end)
      placed
  end
end

pub fn run(size :: Int) -> String do
  let screen = Column((0..size).map(fn n -> build(n, 4) end))
  let (width, height) = measure(screen)
  let visible = for (text, x, y) in place(screen, 0, 0) when x < 80 do
    "${text}@${x},${y}"
  end
  "${width}x${height}: ${visible.join(" ")}"
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
