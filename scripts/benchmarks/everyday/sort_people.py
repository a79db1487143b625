import sys
from dataclasses import dataclass


@dataclass
class Person:
    name: str
    city: str
    age: int


def people(size):
    cities = ["Rome", "Paris", "Berlin", "Oslo", "Vienna"]
    return [
        Person(f"Person {n * 7919 % 10007}", cities[n * n % 5], n * 31 % 83) for n in range(size)
    ]


def run(size):
    ordered = sorted(people(size), key=lambda person: (person.city, -person.age, person.name))
    return "\n".join(f"{person.name} ({person.age}), {person.city}" for person in ordered)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
