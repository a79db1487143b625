import sys
from itertools import product

ACIDS = "FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG"
PARTNERS = {"A": "T", "T": "A", "C": "G", "G": "C"}


def strand(size):
    bases = []
    seed = 42
    for _ in range(size):
        bases.append("ACGT"[seed // 256 % 4])
        seed = seed * 48271 % 2147483647
    return "".join(bases)


def genetic_code():
    return {
        "".join(codon): acid for codon, acid in zip(product("TCAG", repeat=3), ACIDS, strict=True)
    }


def opposite(dna):
    return "".join(PARTNERS[base] for base in reversed(dna))


def translate(dna, frame, code):
    return "".join(code[dna[start : start + 3]] for start in range(frame, len(dna) - 2, 3))


def proteins(acids):
    # The last fragment is not followed by a stop codon.
    return [piece[piece.index("M") :] for piece in acids.split("*")[:-1] if "M" in piece]


def run(size):
    dna = strand(size)
    code = genetic_code()
    found = [
        protein
        for side in (dna, opposite(dna))
        for frame in range(3)
        for protein in proteins(translate(side, frame, code))
        if len(protein) >= 10
    ]
    longest = max(found, key=len, default="none")
    gc = 100 * (dna.count("G") + dna.count("C")) // size
    return f"{gc}% GC, {len(found)} proteins, the longest {longest}"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
