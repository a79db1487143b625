# Settle health insurance claims against policies with a deductible and a yearly limit.
type Treatment do
  Doctor
  Dental
  Hospital(nights :: Int)
end

struct Claim do
  policy :: String
  treatment :: Treatment
  cents :: Int
end

struct Policy do
  dental :: Bool
  deductible :: Int
  limit :: Int
  paid :: Int
end

fn claim(n :: Int) -> Claim do
  let treatment = case n % 7 do
    0 -> Hospital(n % 5 + 1)
    1 | 2 -> Dental
    _ -> Doctor
  end
  Claim {
    policy: "P-${n * 37 % 211}",
    treatment: treatment,
    cents: 2000 + n * 7919 % 60000
  }
end

fn covered(policy :: Policy, claim :: Claim) -> Int ! String do
  case claim.treatment do
    Doctor -> Ok(claim.cents * 80 / 100)
    Dental when policy.dental -> Ok(claim.cents / 2)
    Dental -> Err("no dental cover")
    Hospital(nights) -> Ok(Math.max(0, claim.cents - 1000 * nights))
  end
end

fn settle(policies :: Map<String, Policy>, claim :: Claim) -> Policy ! String do
  let policy = policies.find(claim.policy).ok_or("unknown policy")?
  if policy.paid == policy.limit do
    return Err("limit reached")
  end
  let amount = covered(policy, claim)?
  let own = Math.min(amount, policy.deductible)
  let paid = Math.min(policy.limit, policy.paid + amount - own)
  Ok(%{policy | deductible: policy.deductible - own, paid: paid})
end

pub fn run(size :: Int) -> String do
  let start = for n in 0..200 do
    ("P-${n}", Policy {
      dental: n % 3 > 0,
      deductible: n % 4 * 15000,
      limit: 300000 + n % 5 * 100000,
      paid: 0
    })
  end
  let claims = (0..size).to_list().map(claim)
  let (policies, refusals) = claims.reduce(
    (Map.from_list(start), %{}),
    fn ((policies, refusals), claim) ->
      case settle(policies, claim) do
        Ok(policy) -> (policies.put(claim.policy, policy), refusals)
        Err(reason) -> (policies, refusals.update(reason, 1, fn n -> n + 1 end))
      end
    end
  )
  let paid = policies.values().map(fn policy -> policy.paid end).sum()
  let reasons = refusals.to_list().sort().map(fn ((reason, count)) -> "${reason}: ${count}" end)
  "paid ${paid.format(",")}; ${reasons.join(", ")}"
end

fn main() do
  println(run(Env.args().head().to_int().unwrap()))
end
