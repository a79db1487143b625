# Sign and verify tokens with HMAC, Base64 and URL encoding.
let secret = "correct horse battery staple"

fn sign(user :: String, page :: String) -> String do
  let payload = Base64.encode_url(Url.encode_query(%{"user" => user, "next" => page}))
  "${payload}.${Crypto.hmac_sha256(secret, payload)}"
end

fn verify(token :: String) -> String ! String do
  let (payload, signature) = token.split_once(".").ok_or("malformed")?
  if not Crypto.secure_compare(signature, Crypto.hmac_sha256(secret, payload)) do
    return Err("forged")
  end
  Url.decode_query(Base64.decode_url(payload)?).find("user").ok_or("no user")
end

fn run(n :: Int) -> String ! String do
  let users = for i in 0..n do
    verify(sign("user${i}@example.com", "/orders/${i}"))?
  end
  Ok(Crypto.sha256(users.join(",")))
end

fn main() = println(run(Env.args().head().to_int().unwrap()).unwrap())
