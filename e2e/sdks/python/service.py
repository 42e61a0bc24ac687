"""The services of ../README.md in Python."""

import asyncio
import os
import time
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Literal

import restate
from hypercorn.asyncio import serve
from hypercorn.config import Config
from pydantic import BaseModel, Field

REVISION = int(os.environ["REVISION"])


class RemovedOptional(BaseModel):
    sku: str
    quantity: int


class RemovedRequired(BaseModel):
    sku: str
    note: str | None = None


class Order(RemovedOptional):
    note: str | None = None


class AddedOptional(Order):
    coupon: str | None = None


class AddedRequired(Order):
    currency: str


class Renamed(RemovedRequired):
    amount: int


class Retyped(Order):
    sku: int


class Widened(Order):
    quantity: float


class Narrowed(Order):
    quantity: int = Field(ge=0, lt=256)


class Formatted(Order):
    sku: datetime


class Enumerated(Order):
    sku: Literal["tea", "rice"]


class Listed(Order):
    sku: list[str]


@dataclass
class Untyped:
    sku: str
    quantity: int
    currency: str


shapes = restate.Service("Shapes")
caller = restate.Service("Caller")
jobs = restate.Service("Jobs")
flow = restate.Workflow("Flow")


def add_echo(name: str, shape: type) -> None:
    @shapes.handler(name)
    async def echo(_: restate.Context, value: shape) -> shape:
        return value


for changed in (*Order.__subclasses__(), RemovedOptional, RemovedRequired, Renamed, Untyped):
    add_echo(changed.__name__, changed if REVISION else Order)
for name in ("Added",) if REVISION else ("Used", "Unused"):
    add_echo(name, Order)


@caller.handler()
async def read(ctx: restate.Context, request: str) -> Order:
    handler, body = request.split("|")
    return Order.model_validate_json(await ctx.generic_call("Shapes", handler, body.encode()))


@jobs.handler()
async def work(_: restate.Context, job: str) -> str:
    if REVISION:
        raise RuntimeError("broken release")
    return job


@jobs.handler()
async def poll(ctx: restate.Context, ready_at_ms: int) -> None:
    def ask() -> None:
        if time.time() * 1000 < ready_at_ms:
            raise RuntimeError("not ready")

    await ctx.run_typed("ask", ask)


@flow.main()
async def run(ctx: restate.WorkflowContext, programs: str) -> None:
    try:
        for word in programs.split("|")[REVISION].split():
            await step(ctx, word)
    except Exception:
        print("@caught", flush=True)
        raise


@flow.handler()
async def approve(ctx: restate.WorkflowSharedContext, answer: str) -> None:
    await ctx.promise("approval").resolve(answer)


async def step(ctx: restate.WorkflowContext, word: str) -> None:
    match word:
        case "get":
            await ctx.get("id")
        case "set":
            ctx.set("id", str(ctx.uuid()))
        case "sleep":
            await ctx.sleep(timedelta(milliseconds=1))
        case "call":
            await ctx.service_call(poll, 0)
        case "promise":
            await ctx.promise("approval").value()
        case "awakeable":
            with suppress(restate.TerminalError):
                await ctx.awakeable()[1]
        case "fail":
            raise restate.TerminalError("refused")
        case "throw":
            raise RuntimeError("defect")
        case _:
            await ctx.run_typed(word, execute, word=word)


def execute(word: str) -> None:
    print("@step", flush=True)
    if word == "blocked" and not REVISION:
        raise RuntimeError("blocked")


config = Config.from_mapping(bind=f"127.0.0.1:{os.environ['PORT']}")
asyncio.run(serve(restate.app([shapes, caller, jobs, flow]), config))
