import sys
from dataclasses import dataclass


class Refused(Exception):
    pass


@dataclass
class Account:
    owner: str
    balance: int
    transfers: int = 0

    def change(self, cents):
        self.balance += cents
        self.transfers += 1


def transfer(accounts, payer, payee, cents):
    for number in (payer, payee):
        if number not in accounts:
            raise Refused(f"there is no account {number}")
    if accounts[payer].balance < cents:
        raise Refused(f"{accounts[payer].owner} has no {cents}")
    accounts[payer].change(-cents)
    accounts[payee].change(cents)


def run(size):
    accounts = {n: Account(f"Owner {n}", 5000) for n in range(100)}
    orders = [(n * 7 % 100, (n * 13 + 1) % 101, n * 7919 % 1000) for n in range(size)]
    refused = []
    for payer, payee, cents in orders:
        try:
            transfer(accounts, payer, payee, cents)
        except Refused as reason:
            refused.append(str(reason))
    richest = max(accounts.values(), key=lambda account: account.balance)
    return f"{richest.owner}: {richest.balance}; {len(refused)} refused, {refused[-1]}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
