"""The steps of a sales report, written without regard for Mesh."""

import io
import os
from dataclasses import dataclass

import pandas
from history import record_start
from openai import AsyncOpenAI
from PIL import Image, ImageDraw, ImageFilter
from pydantic import BaseModel, NonNegativeInt
from sqlalchemy import create_engine, text

client = AsyncOpenAI(api_key="none", base_url=os.environ.get("MODEL_URL"))
engine = create_engine(
    f"sqlite:///{os.environ.get('REPORTS', 'reports.db')}",
    connect_args={"timeout": 120},
    pool_timeout=120,
)


class Sale(BaseModel):
    region: str
    cents: NonNegativeInt
    discount: int | None = None


@dataclass
class Summary:
    cents: int
    by_region: dict[str, int]


def summarize(id: str, rows: list[Sale]) -> Summary:
    record_start("summarize", id)
    frame = pandas.DataFrame([row.model_dump() for row in rows])
    frame["net"] = frame["cents"] - frame["discount"].fillna(0).astype(int)
    return Summary(frame["net"].sum(), frame.groupby("region")["net"].sum().to_dict())


def draw(id: str, summary: Summary) -> bytes:
    record_start("draw", id)
    image = Image.new("RGB", (420, 200), "white")
    for at, cents in enumerate(summary.by_region.values()):
        top = 200 - 200 * cents // summary.cents
        ImageDraw.Draw(image).rectangle((60 * at, top, 60 * at + 50, 200), "navy")
    file = io.BytesIO()
    image.filter(ImageFilter.SMOOTH).save(file, "PNG")
    return file.getvalue()


async def describe(id: str, summary: Summary) -> str:
    record_start("describe", id)
    completion = await client.chat.completions.create(
        model="upper-case", messages=[{"role": "user", "content": f"{summary.cents} cents"}]
    )
    return completion.choices[0].message.content or ""


def save(id: str, caption: str, chart: bytes) -> None:
    record_start("save", id)
    Image.open(io.BytesIO(chart)).verify()
    with engine.begin() as connection:
        statement = text("INSERT INTO reports VALUES (:id, :caption) ON CONFLICT DO NOTHING")
        connection.execute(statement, {"id": id, "caption": caption})
