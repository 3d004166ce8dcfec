// Sends an offer to a gateway that works. A call cannot wait until the web app's socket has found another machine.

import { ApiError, bodyOf, channelApi, machine, userHeaders } from "../../api/client.js";
import { sleep } from "../../lib/time.js";
import { read } from "../../store/keep.js";
/** @import { CallAnswer } from "../../api/types.js" */

const HEAD_START_MS = 150;
const PROBE_MS = 1_500;
/** Long enough for a failover of the primary. */
const TIMEOUT_MS = 10_000;

/** @param {string} origin @param {number} afterMs */
async function probe(origin, afterMs) {
  await sleep(afterMs);
  const { status } = await fetch(`${origin}/readyz`, { credentials: "include", signal: AbortSignal.timeout(PROBE_MS) });
  // A gateway without a primary may be cut off. It is the choice only if the others have none either.
  if (status !== 200) await sleep(2 * HEAD_START_MS);
  return origin;
}

function findGateway() {
  const others = read("machines", /** @type {string[]} */ ([])).filter((origin) => origin !== machine.peek());
  return Promise.any([probe(machine.peek(), 0), ...others.map((origin) => probe(origin, HEAD_START_MS))]);
}

/**
 * It throws an `ApiError`, with the status 0 if no gateway responds.
 * @param {string} key
 * @param {{ offer: string, call?: string, client: string, resumes: boolean, unreachable?: number }} fields
 * @returns {Promise<CallAnswer>}
 */
export async function sendOffer(key, fields) {
  const ask = async () => {
    const response = await fetch(`${fields.resumes ? await findGateway() : machine.peek()}${channelApi(key)}/call`, {
      method: "POST",
      credentials: "include",
      headers: { ...userHeaders(), "Content-Type": "application/json" },
      body: JSON.stringify(fields),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    return { status: response.status, body: bodyOf(response.status, await response.text()) };
  };
  const { status, body } = await ask().catch(() => ({ status: 0, body: {} }));
  if (status !== 200) throw new ApiError({ status, body });
  return body;
}
