import sys
from dataclasses import dataclass

ROAD_LENGTH = 240


@dataclass
class Car:
    place: int
    speed: int = 0
    stops: int = 0


def dawdles(car, second):
    return (car * 7919 + second * second * 31 + car * second) % 101 < 22


def advance(cars, second):
    for i, car in enumerate(cars):
        ahead = cars[(i + 1) % len(cars)]
        gap = (ahead.place - car.place - 1) % ROAD_LENGTH
        speed = min(car.speed + 1, 5, gap)
        if speed > 0 and dawdles(i, second):
            speed -= 1
        if speed == 0 and car.speed > 0:
            car.stops += 1
        car.speed = speed
    for car in cars:
        car.place = (car.place + car.speed) % ROAD_LENGTH


def draw(cars):
    cells = ["."] * ROAD_LENGTH
    for car in cars:
        cells[car.place] = str(car.speed)
    return "".join(cells)


def run(size):
    cars = [Car(i * 5) for i in range(48)]
    driven = 0
    pictures = []
    for second in range(size):
        advance(cars, second)
        driven += sum(car.speed for car in cars)
        if second % 10 == 0:
            pictures.append(draw(cars))
    stops = sum(car.stops for car in cars)
    return "\n".join([*pictures, f"{driven} lengths driven, {stops} stops"])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
