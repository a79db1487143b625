import sys
from collections import Counter, defaultdict
from itertools import pairwise


def enrolments(size):
    courses = size // 4 + 5
    return [
        {f"C{(student * 7 + k * k * (student % 11 + 1)) % courses}" for k in range(3 + student % 3)}
        for student in range(size)
    ]


def find_clashes(students):
    clashes = defaultdict(set)
    for courses in students:
        for course in courses:
            clashes[course] |= courses - {course}
    return clashes


def schedule(clashes):
    slots = {}
    # Exams with the most conflicts are the hardest to schedule, so they are assigned first.
    for course in sorted(clashes, key=lambda course: (-len(clashes[course]), course)):
        taken = {slots[other] for other in clashes[course] if other in slots}
        slot = 1
        while slot in taken:
            slot += 1
        slots[course] = slot
    return slots


def has_exams_in_a_row(courses, slots):
    times = sorted(slots[course] for course in courses)
    return any(later == earlier + 1 for earlier, later in pairwise(times))


def run(size):
    students = enrolments(size)
    slots = schedule(find_clashes(students))
    hurried = sum(has_exams_in_a_row(courses, slots) for courses in students)
    loads = [f"slot {slot}: {exams}" for slot, exams in sorted(Counter(slots.values()).items())]
    return f"{', '.join(loads)}; {hurried} students without a break"


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
