"""A push service for Firefox on loopback: python push_relay.py PORT.

It checks each request as RFC 8030 and RFC 8292 demand, and passes the body on. Firefox decrypts it.
`GET /acks` lists Firefox's verdicts: 100 means success.
"""

import base64
import re
import sys
import time

import jwt
from aiohttp import web
from cryptography.hazmat.primitives.asymmetric import ec

ORIGIN = f"http://127.0.0.1:{sys.argv[1]}"
channels = {}
acks = []


def decoded(text):
    return base64.urlsafe_b64decode(text.rstrip("=") + "==")


async def browser(request):
    socket = web.WebSocketResponse(protocols=["push-notification"])
    await socket.prepare(request)
    async for frame in socket:
        asked = frame.json()
        kind, channel = asked.get("messageType"), asked.get("channelID")
        answer = {"messageType": kind, "status": 200, "channelID": channel}
        if kind == "hello":
            await socket.send_json(answer | {"uaid": "a" * 32, "use_webpush": True})
        elif kind == "register":
            channels[channel] = (socket, decoded(asked["key"]))
            await socket.send_json(answer | {"pushEndpoint": f"{ORIGIN}/push/{channel}"})
        elif kind == "unregister":
            channels.pop(channel, None)
            await socket.send_json(answer)
        elif kind == "ack":
            acks.extend(update["code"] for update in asked["updates"])
    return socket


async def push(request):
    channel = request.match_info["channel"]
    if channel not in channels:
        return web.Response(status=410)
    socket, key = channels[channel]
    token, shown_key = re.fullmatch(r"vapid t=(\S+), k=(\S+)", request.headers["Authorization"]).groups()
    public = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), key)
    claims = jwt.decode(token, public, algorithms=["ES256"], audience=ORIGIN)
    body = await request.read()
    assert decoded(shown_key) == key
    assert claims["exp"] <= time.time() + 86_400 and claims["sub"].startswith(("https:", "mailto:"))
    assert int(request.headers["TTL"]) > 0 and re.fullmatch(r"[\w-]{1,32}", request.headers["Topic"])
    assert len(body) <= 4_096
    message = {"messageType": "notification", "channelID": channel, "version": str(time.time_ns())}
    data = base64.urlsafe_b64encode(body).decode().rstrip("=")
    await socket.send_json(message | {"data": data, "headers": {"encoding": request.headers["Content-Encoding"]}})
    return web.Response(status=201)


async def list_acks(_):
    return web.json_response(acks)


app = web.Application()
app.add_routes([web.get("/", browser), web.post("/push/{channel}", push), web.get("/acks", list_acks)])
web.run_app(app, host="127.0.0.1", port=int(sys.argv[1]), print=None)
