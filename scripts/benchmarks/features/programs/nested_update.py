"""Update structs in a map that is a field of a struct, with errors as results."""

from dataclasses import dataclass


@dataclass
class Account:
    owner: str
    cents: int
    history: list[int]


@dataclass
class Bank:
    accounts: dict[int, Account]
    count: int


def deposit(bank: Bank, id: int, cents: int) -> None:
    account = bank.accounts[id]
    account.cents += cents
    account.history.append(cents)
    bank.count += 1


def run(n: int) -> str:
    bank = Bank({id: Account(f"o{id}", 0, []) for id in range(n // 20)}, 0)
    for i in range(n):
        try:
            deposit(bank, i * 7 % (n // 20 + 3), i % 100)
        except KeyError:
            continue
    return f"{bank.count} {bank.accounts[5].cents} {len(bank.accounts[5].history)}"
