"""A call of a service from asyncio."""

import asyncio

import meshc.importer

meshc.importer.install("shop")

from shop.aio import Till  # noqa: E402


async def main():
    till = await Till.start(100)
    print(await till.add_coins(5))


asyncio.run(main())
