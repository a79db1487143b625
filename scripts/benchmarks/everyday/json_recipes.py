import json
import sys
from collections import Counter

FOODS = ["flour", "milk", "egg", "rice", "leek", "butter", "lentils", "tomato", "oil"]


def cookbook(size):
    recipes = []
    for n in range(size):
        ingredients = []
        for i in range(3 + n % 4):
            name = FOODS[(n + i * i) % 9]
            unit = ['"g"', '"ml"', "null"][(n // 2 + i) % 3]
            ingredients.append(
                f'{{"name": "{name}", "amount": {(n * 17 + i * 41) % 300 + 1}, "unit": {unit}}}'
            )
        tags = f'["{["quick", "festive"][n % 2]}", "{["meat", "veggie", "fish"][n % 3]}"]'
        head = f'"title": "Dish {n}", "serves": {n % 5 + 2}, "tags": {tags}'
        recipes.append(f'{{{head}, "ingredients": [{", ".join(ingredients)}]}}')
    return "[" + ",\n".join(recipes) + "]"


def scaled(recipe, guests):
    serves = recipe["serves"]
    return [
        {**item, "amount": (item["amount"] * guests + serves - 1) // serves}
        for item in recipe["ingredients"]
    ]


def run(size):
    recipes = json.loads(cookbook(size))
    pantry = Counter({("flour", "g"): 2000, ("milk", "ml"): 1000, ("egg", None): 12})
    needed = Counter()
    for recipe in recipes:
        if "meat" not in recipe["tags"]:
            for item in scaled(recipe, 12):
                needed[item["name"], item["unit"]] += item["amount"]
    missing = [
        {"name": name, "amount": amount, "unit": unit}
        for (name, unit), amount in (needed - pantry).items()
    ]
    missing.sort(key=lambda item: (item["name"], item["unit"] or ""))
    return json.dumps(missing, sort_keys=True, separators=(",", ":"))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
