import math
import sys
from dataclasses import dataclass


@dataclass
class Body:
    id: int
    mass: float
    x: float = 0.0
    y: float = 0.0
    vx: float = 0.0
    vy: float = 0.0


def planet(number):
    radius = number * 1.5
    return Body(number, 0.01 * radius, x=radius, vy=math.sqrt(100 / radius))


def pull(body, bodies):
    ax = ay = 0.0
    for other in bodies:
        if other is not body:
            dx = other.x - body.x
            dy = other.y - body.y
            squared = dx * dx + dy * dy
            strength = other.mass / (squared * math.sqrt(squared))
            ax += dx * strength
            ay += dy * strength
    return ax, ay


def advance(bodies, dt):
    pulls = [pull(body, bodies) for body in bodies]
    for body, (ax, ay) in zip(bodies, pulls, strict=True):
        body.vx += ax * dt
        body.vy += ay * dt
        body.x += body.vx * dt
        body.y += body.vy * dt


def run(size):
    bodies = [Body(0, 100.0)] + [planet(number) for number in range(1, 7)]
    for _ in range(size):
        advance(bodies, 0.01)
    return "\n".join(f"{body.id}: {body.x:.4f} {body.y:.4f}" for body in bodies[1:])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
