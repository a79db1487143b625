"""Evaluate JSON requests against JSON access policies, where deny overrides allow."""

import json
import sys
from collections import Counter, defaultdict

VERBS = ["file:read", "file:write", "file:delete", "mail:send", "mail:read"]


def rule_text(n):
    effect = "deny" if n % 7 == 3 else "allow"
    second = "file:*" if n % 4 == 0 else VERBS[n // 5 % 5]
    folder = ["*", "docs/*", "docs/*"][n % 3]
    return (
        f'{{"role": "r{n % 8}", "effect": "{effect}", "actions": ["{VERBS[n % 5]}", "{second}"], '
        f'"resource": "team{n // 8 % 5}/{folder}"}}'
    )


def attempt_text(n):
    folder = ["docs", "keys", "docs", "docs"][n % 4]
    return (
        f'{{"user": "u{n % 29}", "roles": ["r{n % 29 % 8}", "r{n % 29 // 3}"], '
        f'"action": "{VERBS[n // 2 % 5]}", "resource": "team{n * n // 3 % 5}/{folder}/{n}.txt"}}'
    )


def fits(pattern, name):
    if pattern.endswith("*"):
        return name.startswith(pattern.removesuffix("*"))
    return pattern == name


def applies(rule, attempt):
    return fits(rule["resource"], attempt["resource"]) and any(
        fits(action, attempt["action"]) for action in rule["actions"]
    )


def verdict(by_role, attempt):
    effects = [
        rule["effect"]
        for role in attempt["roles"]
        for rule in by_role.get(role, [])
        if applies(rule, attempt)
    ]
    if "deny" in effects:
        return "denied"
    return "allowed" if effects else "no rule"


def run(size):
    rules = json.loads("[" + ",".join(rule_text(n) for n in range(48)) + "]")
    attempts = json.loads("[" + ",".join(attempt_text(n) for n in range(size)) + "]")
    by_role = defaultdict(list)
    for rule in rules:
        by_role[rule["role"]].append(rule)
    verdicts = defaultdict(Counter)
    for attempt in attempts:
        verdicts[attempt["user"]][verdict(by_role, attempt)] += 1
    return json.dumps(verdicts, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
