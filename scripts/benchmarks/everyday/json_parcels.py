import json
import sys

CARRIERS = [("post", 5, 390, 90), ("swift", 20, 590, 45), ("cargo", 60, 1400, 10)]
COUNTRIES = ["DE", "FR", "DE", "NL", "PL"]


def document(size):
    parcels = []
    for n in range(size):
        address = f'{{"country": "{COUNTRIES[n % 5]}", "zip": "{10000 + n * 7919 % 89999}"}}'
        sides = f"[{10 + n * 7 % 90}, {10 + n * 11 % 70}, {5 + n * 13 % 60}]"
        insured = f', "insured": {n * 910 % 50000}' if n % 6 == 0 else ""
        parcels.append(
            f'{{"id": {n}, "to": {address}, "grams": {200 + n * 613 % 24000}, '
            f'"sides": {sides}{insured}}}'
        )
    return f"[{', '.join(parcels)}]"


def label(parcel):
    length, width, height = parcel["sides"]
    kilos = (max(parcel["grams"], length * width * height // 5) + 999) // 1000
    offers = [
        (base + per_kilo * kilos, name)
        for name, limit, base, per_kilo in CARRIERS
        if kilos <= limit
    ]
    if not offers:
        return None
    cents, carrier = min(offers)
    address = parcel["to"]
    abroad = 0 if address["country"] == "DE" else 650
    return {
        "parcel": parcel["id"],
        "carrier": carrier,
        "depot": f"{address['country']}-{address['zip'][:2]}",
        "cents": cents + abroad + parcel.get("insured", 0) // 100,
    }


def run(size):
    parcels = json.loads(document(size))
    labels = [made for parcel in parcels if (made := label(parcel))]
    labels.sort(key=lambda made: (made["carrier"], made["depot"], made["parcel"]))
    return json.dumps(labels, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
