# Amortize mortgages month by month, with and without a yearly extra payment.
struct Loan do
  principal :: Float
  yearly_rate :: Float
  years :: Int
end

struct Schedule do
  balance :: Float
  interest :: Float
  months :: Int
end

fn instalment(loan :: Loan) -> Float do
  let rate = loan.yearly_rate / 12.0
  loan.principal * rate / (1.0 - Math.pow(1.0 + rate, (-12 * loan.years).to_float()))
end

fn pay(schedule :: Schedule, rate :: Float, monthly :: Float, extra :: Float) -> Schedule do
  if schedule.balance < 0.01 do
    return schedule
  end
  let interest = schedule.balance * rate
  let payment = if schedule.months % 12 == 11 do
    monthly + extra
  else
    monthly
  end
  let next = Schedule {
    balance: Math.max(0.0, schedule.balance + interest - payment),
    interest: schedule.interest + interest,
    months: schedule.months + 1
  }
  pay(next, rate, monthly, extra)
end

fn pay_off(loan :: Loan, extra :: Float) -> Schedule do
  let start = Schedule {
    balance: loan.principal,
    interest: 0.0,
    months: 0
  }
  pay(start, loan.yearly_rate / 12.0, instalment(loan), extra)
end

fn advice(loan :: Loan) -> String do
  let plain = pay_off(loan, 0.0)
  let early = pay_off(loan, loan.principal * 0.02)
  let saved = plain.interest - early.interest
  let months = plain.months - early.months
  "${instalment(loan).format(2)} a month; ${saved.format(2)} and ${months} months to save"
end

pub fn run(size :: Int) -> String do
  let loans = for n in 0..size do
    Loan {
      principal: (80000 + n * 7919 % 400000).to_float(),
      yearly_rate: 0.015 + (n % 17).to_float() * 0.0025,
      years: 10 + n % 5 * 5
    }
  end
  loans.map(advice).join("\n")
end

fn main() do
  println("${run(Env.args().head().to_int().unwrap())}")
end
