"""`frameworks.py NAME` runs an agent of this framework as a Slack app. Its model is a mock, which always answers 42.

The mock waits for the file `go`, so that a test can look at the status line.
"""

import asyncio
import os
import sys
from pathlib import Path

import address  # noqa: F401

PIECES = ["The answer ", "is **42**."]


async def mock_model():
    while not await asyncio.to_thread(Path("go").exists):
        await asyncio.sleep(0.1)
    for piece in PIECES:
        yield piece


async def agno():
    import uvicorn
    from agno.agent import Agent
    from agno.models.base import Model
    from agno.models.response import ModelResponse
    from agno.os.interfaces.slack import Slack
    from fastapi import FastAPI

    class Mock(Model):
        async def ainvoke_stream(self, *_, **__):
            async for piece in mock_model():
                yield ModelResponse(role="assistant", content=piece)

        invoke = ainvoke = invoke_stream = _parse_provider_response = _parse_provider_response_delta = None

    agent = Agent(name="agno", model=Mock(id="mock"), telemetry=False)
    secrets = {"token": os.environ["SLACK_BOT_TOKEN"], "signing_secret": os.environ["SLACK_SIGNING_SECRET"]}
    app = FastAPI()
    app.include_router(Slack(agent=agent, streaming=True, **secrets).get_router())
    await uvicorn.Server(uvicorn.Config(app, host="127.0.0.1", port=int(os.environ["PORT"]))).serve()


async def chat():
    from chat_sdk import Chat, MemoryStateAdapter
    from chat_sdk.adapters.slack import create_slack_adapter
    from chat_sdk.adapters.slack.types import SlackAdapterConfig

    slack = create_slack_adapter(SlackAdapterConfig(mode="socket"))
    bot = Chat(adapters={"slack": slack}, state=MemoryStateAdapter(), user_name="chat")

    @bot.on_mention
    async def answer(thread, _message, _context=None):
        await thread.start_typing("is thinking...")
        await thread.post(mock_model())

    await bot.initialize()
    print("running", flush=True)
    await asyncio.Event().wait()


async def bolt():
    from slack_bolt.adapter.socket_mode.async_handler import AsyncSocketModeHandler
    from slack_bolt.async_app import AsyncApp, AsyncAssistant

    app, assistant = AsyncApp(), AsyncAssistant()

    @assistant.user_message
    async def answer(payload, set_title, set_status, say_stream):
        await set_title(payload["text"])
        await set_status("is thinking...")
        stream = await say_stream()
        async for piece in mock_model():
            await stream.append(markdown_text=piece)
        await stream.stop()

    app.use(assistant)
    await AsyncSocketModeHandler(app).start_async()


asyncio.run({framework.__name__: framework for framework in (agno, chat, bolt)}[sys.argv[1]]())
