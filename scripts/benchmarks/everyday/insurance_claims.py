import sys
from collections import Counter
from dataclasses import dataclass


class Refused(Exception):
    pass


@dataclass
class Claim:
    policy: str
    treatment: str
    cents: int
    nights: int = 0


@dataclass
class Policy:
    dental: bool
    deductible: int
    limit: int
    paid: int = 0


def make_claim(n):
    policy, cents = f"P-{n * 37 % 211}", 2000 + n * 7919 % 60000
    if n % 7 == 0:
        return Claim(policy, "hospital", cents, nights=n % 5 + 1)
    return Claim(policy, "dental" if n % 7 in (1, 2) else "doctor", cents)


def covered(policy, claim):
    if claim.treatment == "doctor":
        return claim.cents * 80 // 100
    if claim.treatment == "dental":
        if not policy.dental:
            raise Refused("no dental cover")
        return claim.cents // 2
    return max(0, claim.cents - 1000 * claim.nights)


def settle(policies, claim):
    policy = policies.get(claim.policy)
    if policy is None:
        raise Refused("unknown policy")
    if policy.paid == policy.limit:
        raise Refused("limit reached")
    amount = covered(policy, claim)
    own = min(amount, policy.deductible)
    policy.deductible -= own
    policy.paid = min(policy.limit, policy.paid + amount - own)


def run(size):
    policies = {
        f"P-{n}": Policy(n % 3 > 0, n % 4 * 15000, 300000 + n % 5 * 100000) for n in range(200)
    }
    claims = [make_claim(n) for n in range(size)]
    refusals = Counter()
    for claim in claims:
        try:
            settle(policies, claim)
        except Refused as reason:
            refusals[str(reason)] += 1
    paid = sum(policy.paid for policy in policies.values())
    reasons = ", ".join(f"{reason}: {count}" for reason, count in sorted(refusals.items()))
    return f"paid {paid:,}; {reasons}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
