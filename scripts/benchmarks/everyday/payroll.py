import sys
from collections import defaultdict
from dataclasses import dataclass

BRACKETS = [(100_000, 300_000, 15), (300_000, 600_000, 30), (600_000, 100_000_000, 45)]


@dataclass
class Salaried:
    monthly: int

    def gross_pay(self):
        return self.monthly


@dataclass
class Hourly:
    rate: int
    weeks: list[int]

    def gross_pay(self):
        return sum(hours * self.rate + max(hours - 40, 0) * self.rate // 2 for hours in self.weeks)


@dataclass
class Commission:
    base: int
    sales: int

    def gross_pay(self):
        return self.base + self.sales * 4 // 100


@dataclass
class Employee:
    name: str
    department: str
    contract: Salaried | Hourly | Commission


@dataclass
class Slip:
    employee: Employee
    gross: int
    tax: int


def employee(n):
    if n % 3 == 0:
        contract = Salaried(250_000 + n * 7919 % 600_000)
    elif n % 3 == 1:
        contract = Hourly(1500 + n % 20 * 100, [30 + (n + week * 7) % 20 for week in range(4)])
    else:
        contract = Commission(180_000, n * 104_729 % 9_000_000)
    return Employee(f"Employee {n}", f"Department {n * 7 % 11}", contract)


def tax_on(gross):
    return sum(
        (min(gross, high) - low) * percent // 100 for low, high, percent in BRACKETS if gross > low
    )


def slip_for(person):
    gross = person.contract.gross_pay()
    return Slip(person, gross, tax_on(gross))


def money(cents):
    return f"{cents // 100:,}.{cents % 100:02}"


def run(size):
    departments = defaultdict(list)
    for person in map(employee, range(size)):
        departments[person.department].append(slip_for(person))
    lines = []
    for name, slips in departments.items():
        gross = sum(slip.gross for slip in slips)
        tax = sum(slip.tax for slip in slips)
        best = max(slips, key=lambda slip: slip.gross - slip.tax)
        lines.append(
            f"{name}: {money(gross)} gross, {money(tax)} tax, most to {best.employee.name}"
        )
    return "\n".join(sorted(lines))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
