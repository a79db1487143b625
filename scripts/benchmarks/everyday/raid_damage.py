"""Summarize a combat log: each player's damage, critical hits, best spell and best 10 seconds."""

import re
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass

PLAYERS = ["Aldric", "Brenna", "Corvin", "Dagny", "Elowen", "Fenris"]
SPELLS = ["Fire Bolt", "Frost Lance", "Backstab", "Whirlwind", "Smite"]
FOES = ["Cave Troll", "Bone Dragon", "Goblin"]
HIT_PATTERN = re.compile(r"^\[(\d+):(\d+)\] (\w+)'s (.+) (hits|crits) .+ for (\d+)$")


@dataclass
class Hit:
    second: int
    player: str
    spell: str
    critical: bool
    damage: int


def log_line(n: int) -> str:
    stamp = f"[{n // 180}:{n // 3 % 60:02}]"
    attack = f"{PLAYERS[(n + n // 7) % 6]}'s {SPELLS[n * n % 13 % 5]}"
    foe = FOES[n // 50 % 3]
    damage = 80 + n * 53 % 170
    match n % 11:
        case 0:
            return f"{stamp} {attack} misses {foe}"
        case 3 | 8:
            return f"{stamp} {attack} crits {foe} for {damage * 2}"
        case _:
            return f"{stamp} {attack} hits {foe} for {damage}"


def parse(line: str) -> Hit | None:
    found = HIT_PATTERN.match(line)
    if not found:
        return None
    minutes, seconds, player, spell, verb, damage = found.groups()
    return Hit(int(minutes) * 60 + int(seconds), player, spell, verb == "crits", int(damage))


def total(hits: list[Hit]) -> int:
    return sum(hit.damage for hit in hits)


def summary(player: str, hits: list[Hit]) -> str:
    critical = sum(hit.critical for hit in hits) * 100 // len(hits)
    by_spell: Counter[str] = Counter()
    by_start: Counter[int] = Counter()
    for hit in hits:
        by_spell[hit.spell] += hit.damage
        by_start[hit.second // 10 * 10] += hit.damage
    [(spell, _)] = by_spell.most_common(1)
    [(start, burst)] = by_start.most_common(1)
    return (
        f"{player}: {total(hits)} damage, {critical}% critical, "
        f"most by {spell}, {burst} from second {start}"
    )


def run(size: int) -> str:
    log = "\n".join(log_line(n) for n in range(size))
    by_player = defaultdict(list)
    for line in log.splitlines():
        if hit := parse(line):
            by_player[hit.player].append(hit)
    ranked = sorted(by_player.items(), key=lambda entry: -total(entry[1]))
    return "\n".join(summary(player, hits) for player, hits in ranked)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
