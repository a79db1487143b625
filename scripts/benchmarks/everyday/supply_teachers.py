"""Assign free teachers to cover for absent colleagues, preferring the same subject."""

import sys
from collections import Counter
from dataclasses import dataclass, field

STAFF = 24
SUBJECTS = ["maths", "English", "science", "history", "music"]
MOST_IN_A_WEEK = 3


@dataclass
class Lesson:
    day: int
    period: int
    teacher: int
    form: str


@dataclass
class Rota:
    busy: set[tuple[int, int, int]]
    extra: dict[tuple[int, int], int] = field(default_factory=dict)
    covers: list[tuple[Lesson, int]] = field(default_factory=list)
    cancelled: list[Lesson] = field(default_factory=list)


def subject(teacher: int) -> str:
    return SUBJECTS[teacher % 5]


def lessons_on(day: int) -> list[Lesson]:
    return [
        Lesson(day, period, teacher, f"year {5 + (teacher + period) % 6}")
        for period in range(6)
        for teacher in range(STAFF)
        if (teacher * 5 + day % 5 * 3 + period * period + teacher // 7) % 9 < 7
    ]


def absences(days: int) -> set[tuple[int, int]]:
    return {
        ((day * day * 7 + day * 5 + 3) % 101 % STAFF, day + k)
        for day in range(days)
        for k in range(1 + day % 4)
    }


def cover(rota: Rota, lesson: Lesson, absent: set[tuple[int, int]]) -> None:
    week = lesson.day // 5

    def load(teacher: int) -> int:
        return rota.extra.get((teacher, week), 0)

    free = [
        teacher
        for teacher in range(STAFF)
        if (teacher, lesson.day, lesson.period) not in rota.busy
        and (teacher, lesson.day) not in absent
        and load(teacher) < MOST_IN_A_WEEK
    ]
    if not free:
        rota.cancelled.append(lesson)
        return
    teacher = min(free, key=lambda t: (subject(t) != subject(lesson.teacher), load(t)))
    rota.busy.add((teacher, lesson.day, lesson.period))
    rota.extra[teacher, week] = load(teacher) + 1
    rota.covers.append((lesson, teacher))


def run(size: int) -> str:
    lessons = [lesson for day in range(size) for lesson in lessons_on(day)]
    absent = absences(size)
    rota = Rota({(lesson.teacher, lesson.day, lesson.period) for lesson in lessons})
    for lesson in lessons:
        if (lesson.teacher, lesson.day) in absent:
            cover(rota, lesson, absent)
    expert = sum(subject(teacher) == subject(lesson.teacher) for lesson, teacher in rota.covers)
    lost = Counter((lesson.form, subject(lesson.teacher)) for lesson in rota.cancelled)
    lines = [f"{form} loses {count} of {name}" for (form, name), count in sorted(lost.items())]
    return "\n".join([f"{len(rota.covers)} lessons covered, {expert} in the same subject", *lines])


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
