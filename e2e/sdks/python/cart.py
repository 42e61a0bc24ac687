"""The cart of ../README.md in Python."""

import asyncio
import os
from datetime import timedelta

import restate
from hypercorn.asyncio import serve
from hypercorn.config import Config

CODE = os.environ["CODE"]

cart = restate.Service(os.environ["NAME"])


async def reserve(item: int) -> None:
    if CODE == "hangs" and item % 2 == 0:
        await asyncio.sleep(3600)


@cart.handler()
async def add(ctx: restate.Context, item: int) -> int:
    if CODE == "reorders":
        await ctx.sleep(timedelta(milliseconds=1))
    await ctx.run_typed("reserve", reserve, item=item)
    if CODE == "throws" and item % 3 == 0:
        raise TypeError("the price is None")
    if CODE == "refuses" and item % 3 == 0:
        raise restate.TerminalError("no price")
    await ctx.sleep(timedelta(seconds=1))
    return item


@cart.handler()
async def notify(_: restate.Context, item: int) -> int:
    if CODE == "loses-mail":
        raise TypeError("the address is None")
    return item


if CODE != "first":

    @cart.handler()
    async def remind(_: restate.Context, item: int) -> int:
        return item


config = Config.from_mapping(bind=f"127.0.0.1:{os.environ['PORT']}")
asyncio.run(serve(restate.app([cart]), config))
