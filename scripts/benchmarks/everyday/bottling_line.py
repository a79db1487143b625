"""Interpret the PLC instruction list that controls a bottling line, one scan at a time."""

import sys
from dataclasses import dataclass, field

SOURCE = """\
LD start; OR running; ANDN stop; ST running
LD running; AND bottle; TON settle 2; ST settled
LD settled; TON fill 5; ST full
LD settled; ANDN full; ST valve; CNT valve_scans
LD running; ANDN bottle; OR full; ST belt
LD full; ANDN was_full; CNT bottles; LD full; ST was_full
LD bottle; TON stuck 10; CNT alarms
"""


@dataclass
class Instruction:
    operation: str
    name: str
    scans: int = 0


@dataclass
class Controller:
    result: bool = False
    signals: dict[str, bool] = field(default_factory=dict)
    registers: dict[str, int] = field(default_factory=dict)

    def execute(self, instruction: Instruction) -> None:
        name = instruction.name
        match instruction.operation:
            case "LD":
                self.result = self.signals.get(name, False)
            case "AND":
                self.result = self.result and self.signals.get(name, False)
            case "ANDN":
                self.result = self.result and not self.signals.get(name, False)
            case "OR":
                self.result = self.result or self.signals.get(name, False)
            case "ST":
                self.signals[name] = self.result
            case "TON":
                elapsed = self.registers.get(name, 0) + 1 if self.result else 0
                self.registers[name] = elapsed
                self.result = elapsed >= instruction.scans
            case "CNT" if self.result:
                self.registers[name] = self.registers.get(name, 0) + 1


def parse(text: str) -> Instruction:
    match text.split():
        case ["LD" | "AND" | "ANDN" | "OR" | "ST" | "CNT" as operation, name]:
            return Instruction(operation, name)
        case ["TON", name, scans]:
            return Instruction("TON", name, int(scans))
        case _:
            raise ValueError(f"unknown instruction: {text}")


def inputs(scan: int) -> dict[str, bool]:
    return {
        "start": scan % 50 == 0,
        "stop": scan % 170 == 140,
        "bottle": scan % 13 < 5 + scan // 13 % 7,
    }


def run(size: int) -> str:
    program = [parse(text) for line in SOURCE.splitlines() for text in line.split(";")]
    plc = Controller()
    for scan in range(size):
        plc.signals.update(inputs(scan))
        for instruction in program:
            plc.execute(instruction)
    return "\n".join(f"{name} = {value}" for name, value in sorted(plc.registers.items()))


if __name__ == "__main__":
    print(run(int(sys.argv[1])))
