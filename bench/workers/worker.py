"""The same skills over HTTP (`worker.py http PORT`) or as a NATS service (`worker.py nats ADDRESS`)."""

import asyncio
import json
import os
import sys
import time

import httpx
import nats
import uvicorn
from fastapi import FastAPI
from fastapi.responses import StreamingResponse


async def tokens(prompt):
    """Each token is the time of its creation, on a clock that all processes share."""
    for _ in range(prompt["count"]):
        await asyncio.sleep(prompt["gapMs"] / 1000)
        yield json.dumps({"atMs": time.monotonic_ns() / 1e6})


app = FastAPI()


@app.post("/echo")
async def echo(payload: dict):
    return payload


@app.post("/tokens")
async def stream(prompt: dict):
    events = (f"data: {token}\n\n" async for token in tokens(prompt))
    return StreamingResponse(events, media_type="text/event-stream")


async def serve_nats(address):
    connection = await nats.connect(address)
    client = httpx.AsyncClient(timeout=None, trust_env=False)

    async def completions(prompt):
        async with client.stream("POST", os.environ["MODEL_URL"], json=prompt) as response:
            async for line in response.aiter_lines():
                if line.startswith("data: {"):
                    yield line.removeprefix("data: ")

    async def answer(request):
        await request.respond(json.dumps(json.loads(request.data)).encode())

    async def write(request):
        produce = tokens if request.subject == "tokens" else completions
        async for item in produce(json.loads(request.data)):
            await request.respond(item.encode())
        await request.respond(b"")

    async with asyncio.TaskGroup() as tasks:

        async def start_writing(request):
            tasks.create_task(write(request))

        await connection.subscribe("echo", "workers", answer)
        for subject in ("tokens", "model"):
            await connection.subscribe(subject, "workers", start_writing)
        await connection.flush()
        print("ready", flush=True)
        await asyncio.Future()


if sys.argv[1] == "http":
    uvicorn.run(app, port=int(sys.argv[2]), access_log=False)
else:
    asyncio.run(serve_nats(sys.argv[2]))
