// For unit tests of calls: a browser's devices, connections, sound and clock in memory, and a server that answers offers.

import { newRoot } from "./document.js";
import { settle } from "./gateway.js";
import { link } from "../app/api/client.js";

/** All that the web app has done since `reset`, and the browser's and the server's next responses. */
export const world = {};

let now = 1_000_000;
const timers = new Set();

function addTimer(run, ms, period) {
  const timer = { run, at: now + ms, period };
  timers.add(timer);
  return timer;
}

/** Lets time pass. Each open connection hears the server's beats. */
export async function pass(ms = 0) {
  const end = now + ms;
  for (;;) {
    await settle();
    const [next] = [...timers].filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
    now = next?.at ?? end;
    world.peers.forEach((peer) => peer.say({ type: "beat" }));
    if (!next) return;

    if (next.period) next.at += next.period;
    else timers.delete(next);
    next.run();
  }
}

class Peer {
  /** The web app's messages. */
  told = [];
  senders = [];
  channel = { send: (text) => this.told.push(JSON.parse(text)) };

  constructor() {
    world.peers.push(this);
  }

  createDataChannel = () => this.channel;
  createOffer = () => ({ sdp: "offer" });
  getConfiguration = () => ({});
  setConfiguration = (configuration) => this.configuration = configuration;
  setLocalDescription = () => this.relays = this.configuration?.iceServers;
  setRemoteDescription() {}
  close = () => this.isClosed = true;

  addTransceiver() {
    const sender = {
      replaceTrack: (track) => Promise.resolve(sender.track = track),
      getParameters: () => ({ encodings: [] }),
      setParameters() {},
    };
    this.senders.push(sender);
    return { sender, receiver: { track: { peer: this } } };
  }

  say(notice) {
    this.channel.onmessage?.({ data: JSON.stringify(notice) });
  }

  /** Tells who is there. Each is a handle, or a whole person. */
  has(people, sharing = null) {
    this.say({ type: "people", people: people.map((user) => user.user ? user : { user }), sharing });
    return pass();
  }

  async open(people) {
    this.channel.readyState = "open";
    this.channel.onopen();
    await pass();
    await this.has(people);
    return this;
  }
}

function grant(source) {
  const track = { source, enabled: true, getSettings: () => ({}), stop: () => track.isStopped = true };
  world.tracks.push(track);
  return Promise.resolve({ getTracks: () => [track] });
}

function serve(address, { body } = {}) {
  if (address.endsWith("/call")) world.offers.push(JSON.parse(body));
  const { status = 200, ...fields } = world.answer;
  return Promise.resolve({ status, text: () => JSON.stringify({ id: "1.1", number: 1, ...fields }) });
}

class SoundNode {
  gain = { setTargetAtTime() {} };
  connect = (next) => next;
  start() {}
  stop() {}

  constructor(_, { frequency }) {
    if (frequency) world.notes.push(frequency);
  }
}

const { createElement } = document;
const play = () => world.refusal ? Promise.reject(new DOMException("", world.refusal)) : Promise.resolve();
document.createElement = (name) => Object.assign(createElement(name), { play });
document.body = Object.assign(newRoot(), { append: (node) => document.body.insertBefore(node, null) });
link.carrier = () => new Promise(() => {});
Date.now = () => now;
AbortSignal.timeout = () => undefined;

Object.assign(globalThis, {
  location: new URL("https://chat.example/"),
  history: { replaceState() {} },
  fetch: serve,
  setTimeout: (run, ms = 0, value) => addTimer(() => run(value), ms),
  setInterval: (run, ms) => addTimer(run, ms, ms),
  clearTimeout: (timer) => timers.delete(timer),
  clearInterval: (timer) => timers.delete(timer),
  RTCPeerConnection: Peer,
  RTCRtpReceiver: { getCapabilities() {} },
  MediaStream: class {
    constructor([track]) {
      this.track = track;
    }
  },
  AudioContext: class {
    destination = { context: this };
    resume = () => Promise.resolve(this.state = world.refusal ? "suspended" : "running");
    suspend = () => Promise.resolve();
  },
  OscillatorNode: SoundNode,
  GainNode: SoundNode,
});

export function reset() {
  Object.assign(world, { peers: [], offers: [], tracks: [], notes: [], answer: {}, refusal: "" });
  navigator.mediaDevices = {
    getUserMedia: ({ audio }) => grant(audio ? "microphone" : "camera"),
    getDisplayMedia: () => grant("screen"),
  };
}
reset();

/** The sources that the browser has open. */
export const openDevices = () => world.tracks.filter(({ isStopped }) => !isStopped).map(({ source }) => source);

/** The connections whose voices play. */
export const heard = () => [...new Set(document.body.childNodes.map(({ srcObject }) => srcObject.track.peer))];

// The router reads the location when it is loaded.
const { calls } = await import("../app/store/calls.js");
const { enter, leave } = await import("../app/views/call/session.js");

/** An event tells the call's state in the log. */
export function logCall(key, fields) {
  calls.set(key, { channel: key, id: "1.1", call: { number: 1, people: ["ada"], ringing: [], ...fields } });
  return pass(200);
}

/** Ends all of the last test, and lets ada enter a call with these people. Gives its connection. */
export async function callWith(key, people, answer = {}) {
  leave();
  await pass(20_000);
  reset();
  world.answer = answer;
  await logCall(key, {});

  enter(key);
  await pass();
  return world.peers[0].open(people);
}
