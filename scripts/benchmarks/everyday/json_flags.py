import json
import sys
from dataclasses import dataclass


@dataclass
class Flag:
    name: str
    percent: int
    plan: str | None
    countries: list[str]


@dataclass
class User:
    id: int
    plan: str
    country: str


def flags_text():
    plans = ["null", '"pro"', "null", '"team"']
    regions = ["[]", '["DE", "FR"]', '["US", "JP", "DE"]']
    texts = []
    for n in range(12):
        audience = f'"plan": {plans[n % 4]}, "countries": {regions[n % 3]}'
        texts.append(f'{{"name": "feature-{n}", "percent": {30 + n * 6}, {audience}}}')
    return f"[{', '.join(texts)}]"


def users_text(size):
    plans = ["free", "pro", "team"]
    countries = ["DE", "US", "FR", "JP", "BR"]
    texts = [
        f'{{"id": {n}, "plan": "{plans[n % 3]}", "country": "{countries[n % 5]}"}}'
        for n in range(size)
    ]
    return f"[{', '.join(texts)}]"


def bucket(flag, user):
    value = 0
    for char in f"{flag.name}/{user.id}":
        value = (value * 31 + ord(char)) % 10007
    return value % 100


def enabled(flag, user):
    right_plan = flag.plan is None or flag.plan == user.plan
    right_country = not flag.countries or user.country in flag.countries
    return right_plan and right_country and bucket(flag, user) < flag.percent


def run(size):
    flags = [Flag(**flag) for flag in json.loads(flags_text())]
    users = [User(**user) for user in json.loads(users_text(size))]
    granted = {
        f"user-{user.id}": [flag.name for flag in flags if enabled(flag, user)] for user in users
    }
    return json.dumps(granted, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
