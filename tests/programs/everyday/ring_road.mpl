# Simulate spontaneous traffic jams as cars on a ring road accelerate, brake and dawdle.
struct Car do
  place :: Int
  speed :: Int
  stops :: Int
end

fn road_length() = 240

fn dawdles(car :: Int, second :: Int) -> Bool =
  (car * 7919 + second * second * 31 + car * second) % 101 < 22

fn advance(cars :: List<Car>, second :: Int) -> List<Car> do
  for (i, car) in cars.enumerate() do
    let ahead = cars.get((i + 1) % cars.length())
    let gap = Int.modulo(ahead.place - car.place - 1, road_length())
    let safe = Math.min(Math.min(car.speed + 1, 5), gap)
    let speed = if safe > 0 and dawdles(i, second) do
      safe - 1
    else
      safe
    end
    let stops = if speed == 0 and car.speed > 0 do
      car.stops + 1
    else
      car.stops
    end
    Car {
      place: (car.place + speed) % road_length(),
      speed: speed,
      stops: stops
    }
  end
end

fn draw(cars :: List<Car>) -> String do
  let cells = cars.reduce(List.repeat(".", road_length()), fn cells, car ->
    cells.set(car.place, car.speed.to_string())
  end)
  cells.join("")
end

pub fn run(size :: Int) -> String do
  let start = for i in 0..48 do
    Car {
      place: i * 5,
      speed: 0,
      stops: 0
    }
  end
  let (cars, driven, pictures) = (0..size)
    .to_list()
    .reduce((start, 0, []), fn ((cars, driven, pictures), second) ->
      let moved = advance(cars, second)
      let pictures = if second % 10 == 0 do
        pictures.append(draw(moved))
      else
        pictures
      end
      (moved, driven + moved.map(fn car -> car.speed end).sum(), pictures)
    end)
  let stops = cars.map(fn car -> car.stops end).sum()
  pictures.append("${driven} lengths driven, ${stops} stops").join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
