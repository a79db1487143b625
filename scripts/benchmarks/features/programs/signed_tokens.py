"""Sign and verify tokens with HMAC, Base64 and URL encoding."""

import hashlib
import hmac
from base64 import urlsafe_b64decode, urlsafe_b64encode
from urllib.parse import parse_qsl, urlencode

SECRET = b"correct horse battery staple"


def signature_of(payload: str) -> str:
    return hmac.new(SECRET, payload.encode(), "sha256").hexdigest()


def sign(user: str, page: str) -> str:
    payload = urlsafe_b64encode(urlencode({"user": user, "next": page}).encode()).decode()
    return f"{payload}.{signature_of(payload)}"


def verify(token: str) -> str:
    payload, signature = token.split(".", 1)
    if not hmac.compare_digest(signature, signature_of(payload)):
        raise ValueError("forged")
    return dict(parse_qsl(urlsafe_b64decode(payload).decode()))["user"]


def run(n: int) -> str:
    users = [verify(sign(f"user{i}@example.com", f"/orders/{i}")) for i in range(n)]
    return hashlib.sha256(",".join(users).encode()).hexdigest()
