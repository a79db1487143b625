import csv
import sys
from dataclasses import dataclass


@dataclass
class Member:
    name: str
    email: str
    age: int


def table(size):
    lines = []
    for n in range(size):
        name = " " if n % 19 == 0 else f" aDA  miller{n % 90} "
        sign = " at " if n % 13 == 0 else "@"
        age = "n/a" if n % 11 == 0 else n * 7 % 110
        lines.append(f"{name},User{n % 701}{sign}Example.org,{age}")
    return "\n".join(lines)


def clean_name(text):
    words = text.split()
    if not words:
        raise ValueError("the name is missing")
    return " ".join(word.capitalize() for word in words)


def clean_email(text):
    parts = text.split("@")
    if len(parts) != 2 or "." not in parts[1]:
        raise ValueError(f"'{text}' is no address")
    return text.lower()


def clean_age(text):
    try:
        age = int(text)
    except ValueError:
        raise ValueError(f"'{text}' is no number") from None
    if not 16 <= age < 100:
        raise ValueError(f"{age} is out of range")
    return age


def member(fields):
    if len(fields) != 3:
        raise ValueError("three fields are needed")
    name, email, age = fields
    return Member(clean_name(name), clean_email(email), clean_age(age))


def run(size):
    members = {}
    problems = []
    for number, fields in enumerate(csv.reader(table(size).splitlines()), 1):
        try:
            one = member(fields)
        except ValueError as reason:
            problems.append(f"line {number}: {reason}")
        else:
            members.setdefault(one.email, one)
    oldest = max(members.values(), key=lambda one: one.age)
    return f"{len(members)} members, the oldest is {oldest.name}\n" + "\n".join(problems)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
