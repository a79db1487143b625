import sys
from collections import Counter

SIDES = [(1, 0, 0), (-1, 0, 0), (0, 1, 0), (0, -1, 0), (0, 0, 1), (0, 0, -1)]


def block(corner, width, depth, height):
    x, y, z = corner
    return {
        (x + i, y + j, z + k) for i in range(width) for j in range(depth) for k in range(height)
    }


def model(size):
    cubes = set()
    for n in range(size):
        part = block((n * 2, n * 7 % 9, n * n % 7), 3 + n % 3, 3 + n % 4, 2 + n % 3)
        if n % 5 == 4:
            cubes -= part
        else:
            cubes |= part
    return cubes


def open_faces(cubes, cube):
    x, y, z = cube
    return sum((x + dx, y + dy, z + dz) not in cubes for dx, dy, dz in SIDES)


def support(cubes, cube):
    x, y, z = cube
    column = []
    while z > 0 and (x, y, z - 1) not in cubes:
        z -= 1
        column.append((x, y, z))
    return column


def run(size):
    cubes = model(size)
    surface = sum(open_faces(cubes, cube) for cube in cubes)
    supports = [prop for cube in cubes for prop in support(cubes, cube)]
    solid = Counter(z for _, _, z in cubes)
    propped = Counter(z for _, _, z in supports)
    lines = [f"layer {z}: {solid[z]} cubes, {propped[z]} supports" for z in sorted(solid)]
    lines.append(f"{len(cubes)} cubes, {surface} faces, {len(supports)} supports")
    return "\n".join(lines)


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
