"""`assistants.py CLIENT URL` lists the tools of a server with one of several clients, reads a channel, and posts.

The token is in TOKEN. The client `oauth` has none: it prints the address of the consent screen, and waits for its code.
"""

import asyncio
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

NAME, URL = sys.argv[1:]
TOKEN = os.environ.get("TOKEN")
CALLS = [("read_channel", {"channel": "general"}), ("send_message", {"channel": "general", "text": f"from {NAME}"})]


def report(revision, tools, results):
    print(json.dumps({"revision": revision, "tools": list(tools), "results": [str(result) for result in results]}))


async def mcp1():
    import httpx
    from mcp import ClientSession
    from mcp.client.streamable_http import streamable_http_client

    async with (
        httpx.AsyncClient(headers={"Authorization": f"Bearer {TOKEN}"}, timeout=60) as http,
        streamable_http_client(URL, http_client=http) as (read, write, _),
        ClientSession(read, write) as session,
    ):
        revision = (await session.initialize()).protocolVersion
        tools = [tool.name for tool in (await session.list_tools()).tools]
        report(revision, tools, [(await session.call_tool(*call)).content for call in CALLS])


async def mcp2(auth=None):
    from mcp import Client
    from mcp.client.oauth import BearerAuth

    async with Client(URL, auth=auth or BearerAuth(TOKEN)) as client:
        tools = [tool.name for tool in (await client.list_tools()).tools]
        report(client.protocol_version, tools, [(await client.call_tool(*call)).content for call in CALLS])


async def oauth():
    from mcp.client.oauth import InMemoryOAuthStore, OAuthApp

    targets = asyncio.Queue()

    async def called_back(reader, writer):
        targets.put_nowait((await reader.readuntil(b"\r\n\r\n")).split()[1].decode())
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nConnected")
        writer.close()

    server = await asyncio.start_server(called_back, "127.0.0.1", 0)
    own = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"

    async def authorize(auth, challenge):
        print((await auth.start_authorization(challenge)).url, flush=True)
        await auth.finish_authorization(own + await targets.get())

    back = own + "/{issuer_hash}/callback"
    app = OAuthApp("Quill", store=InMemoryOAuthStore(), redirect_uri=back, authorization_handler=authorize)
    await mcp2(app.auth(URL, user_id="me"))


async def pydantic():
    from pydantic_ai import Agent
    from pydantic_ai.mcp import MCPToolset
    from pydantic_ai.messages import ModelResponse, TextPart, ToolCallPart
    from pydantic_ai.models.function import FunctionModel

    def mock_model(messages, info):
        if len(messages) == 1:
            return ModelResponse(parts=[ToolCallPart(*call) for call in CALLS])
        report(None, [tool.name for tool in info.function_tools], [part.content for part in messages[-1].parts])
        return ModelResponse(parts=[TextPart("done")])

    toolset = MCPToolset(URL, headers={"Authorization": f"Bearer {TOKEN}"})
    await Agent(FunctionModel(mock_model), toolsets=[toolset]).run("go")


def ask_codex(process):
    def call(method, params):
        print(json.dumps({"id": method, "method": method, "params": params}), file=process.stdin, flush=True)
        return next(line for line in map(json.loads, process.stdout) if line.get("id") == method)["result"]

    call("initialize", {"clientInfo": {"name": "test", "version": "0"}})
    print(json.dumps({"method": "initialized"}), file=process.stdin, flush=True)
    tools = call("mcpServerStatus/list", {"detail": "toolsAndAuthOnly"})["data"][0]["tools"]
    place = {"threadId": call("thread/start", {"ephemeral": True})["thread"]["id"], "server": "chat"}
    results = [call("mcpServer/tool/call", {**place, "tool": tool, "arguments": sent}) for tool, sent in CALLS]
    report(None, tools, results)


async def codex():
    from codex_cli_bin import bundled_codex_path

    # No turn begins. The provider keeps Codex away from its default host.
    settings = f"""
        model = "none"
        model_provider = "none"
        check_for_update_on_startup = false
        mcp_oauth_credentials_store = "file"
        analytics.enabled = false
        features = {{ apps = false, plugins = false }}
        model_providers.none = {{ name = "none", base_url = "{URL}/no-model" }}
        mcp_servers.chat = {{ url = "{URL}", bearer_token_env_var = "TOKEN" }}
    """

    def run(home):
        Path(home, "config.toml").write_text(settings)
        variables = {"PATH": os.defpath, "HOME": home, "CODEX_HOME": home, "TOKEN": TOKEN}
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        with subprocess.Popen([bundled_codex_path(), "app-server"], env=variables, cwd=home, **pipes) as process:
            ask_codex(process)

    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as home:
        await asyncio.to_thread(run, home)


asyncio.run({client.__name__: client for client in (mcp1, mcp2, oauth, pydantic, codex)}[NAME]())
