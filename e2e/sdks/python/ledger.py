"""One version of the handlers of `proof rollback`. The proof keeps their ledger, and decides their faults."""

import asyncio
import json
import socket
import sys
from datetime import timedelta

import restate
from hypercorn.asyncio import serve
from hypercorn.config import Config

PREFIX, VERSION, PROOF = sys.argv[1:]
STATE_KEYS = ("a", "b", "c")


def line(*question: object) -> bytes:
    return json.dumps(question).encode() + b"\n"


async def meet_fault(order: dict, steps: int) -> None:
    """Returns when the proof has answered, and raises its error."""
    reader, writer = await asyncio.open_connection(*PROOF.split(":"))
    writer.write(line("fault", order, steps))
    error = await reader.read()
    writer.close()
    if error:
        raise RuntimeError(error.decode())


def record(booking: list) -> None:
    """Blocks like most clients of providers, so the SDK cannot cancel it."""
    with socket.create_connection(tuple(PROOF.split(":"))) as connection:
        connection.sendall(line("record", *booking))
        connection.recv(1)


async def run(ctx: restate.ObjectContext, order: dict) -> list:
    seen = []
    for step in order["pair"][VERSION]:
        fails_inside = order["pair"]["fault"].startswith("step-") and step["kind"].endswith("run")
        if not fails_inside:
            await meet_fault(order, len(seen))
        booking = [order["key"], f"{step['kind']} {step['effect']} with {json.dumps(seen)}"]

        async def action(fails=fails_inside, at=len(seen), booking=booking, effect=step["effect"]) -> int:  # noqa: B008
            if fails:
                await meet_fault(order, at)
            record(booking)
            return effect

        seen.append(await take(ctx, step, booking, action))
    await meet_fault(order, len(seen))
    return seen


async def take(ctx: restate.ObjectContext, step: dict, booking: list, action) -> object:
    state_key = STATE_KEYS[step["effect"] % len(STATE_KEYS)]
    match step["kind"]:
        case "run":
            return await ctx.run_typed("", action)
        case "named-run":
            return await ctx.run_typed(step["name"], action)
        case "sleep":
            await ctx.sleep(timedelta(milliseconds=1))
        case "call":
            await ctx.generic_call("Bank", "book", json.dumps(booking).encode())
        case "send":
            ctx.generic_send("Bank", "book", json.dumps(booking).encode())
        case "get":
            return await ctx.get(state_key)
        case "keys":
            return sorted(await ctx.state_keys())
        case "set":
            ctx.set(state_key, booking[1])
    return None


async def fill(ctx: restate.ObjectContext) -> None:
    for key in STATE_KEYS:
        ctx.set(key, key)


objects = [
    restate.VirtualObject(PREFIX + name, enable_lazy_state=name == "Lazy") for name in ("Eager", "Lazy")
]
services = [restate.Service(PREFIX + "Plain"), *objects]
for service in services:
    for name in ("fail", "hang"):
        service.handler(name)(run)
for service in objects:
    service.handler("fill")(fill)

listener = socket.create_server(("127.0.0.1", 0))
print(listener.getsockname()[1], flush=True)
# A connection that the server closes would abort the calls that hang.
config = Config.from_mapping(
    bind=f"fd://{listener.detach()}",
    h2_max_concurrent_streams=1_000,
    keep_alive_max_requests=1_000_000,
    keep_alive_timeout=600,
)
asyncio.run(serve(restate.app(services), config))
