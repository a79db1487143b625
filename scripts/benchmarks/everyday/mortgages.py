import sys
from dataclasses import dataclass


@dataclass
class Loan:
    principal: float
    yearly_rate: float
    years: int


@dataclass
class Schedule:
    balance: float
    interest: float = 0.0
    months: int = 0


def instalment(loan):
    rate = loan.yearly_rate / 12
    return loan.principal * rate / (1 - (1 + rate) ** (-12 * loan.years))


def pay_off(loan, extra):
    rate = loan.yearly_rate / 12
    monthly = instalment(loan)
    schedule = Schedule(loan.principal)
    while schedule.balance >= 0.01:
        interest = schedule.balance * rate
        payment = monthly + extra if schedule.months % 12 == 11 else monthly
        schedule.balance = max(0.0, schedule.balance + interest - payment)
        schedule.interest += interest
        schedule.months += 1
    return schedule


def advice(loan):
    plain = pay_off(loan, 0.0)
    early = pay_off(loan, loan.principal * 0.02)
    saved = plain.interest - early.interest
    months = plain.months - early.months
    return f"{instalment(loan):.2f} a month; {saved:.2f} and {months} months to save"


def run(size):
    loans = [
        Loan(float(80000 + n * 7919 % 400000), 0.015 + n % 17 * 0.0025, 10 + n % 5 * 5)
        for n in range(size)
    ]
    return "\n".join(advice(loan) for loan in loans)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
